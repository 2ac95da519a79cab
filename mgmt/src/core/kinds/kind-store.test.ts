import { pino } from 'pino'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { z } from 'zod'
import { newId } from '../lib/id.ts'
import { openSqliteStore } from '../store/sqlite.ts'
import type { Store } from '../store/store.ts'
import { defineKind } from './declarations.ts'
import { keyOf } from './keys.ts'
import { openKind } from './kind-store.ts'

const Config = z.strictObject({ cpus: z.number() })
const permissions = { read: 'vms:read', write: 'vms:write' } as const
const common = { scope: 'owner', config: Config, permissions, events: 'manual', restore: 'preselected' } as const
const machines = defineKind({ ...common, name: 'machines', noun: 'machine' })
const disks = defineKind({ ...common, name: 'disks', noun: 'disk' })
const hostId = newId()
const keeperOf = (store: Store, id = hostId, log = pino({ level: 'silent' })) => ({
  store,
  log,
  owns: (record: { hostId: string }) => record.hostId === id,
})
const fresh = (name: string, cpus = 1) => ({ name, config: { cpus }, phase: 'ready' as const, hostId })

describe('records', () => {
  let store = openSqliteStore(':memory:')
  let vms = openKind(keeperOf(store), machines)
  beforeEach(() => {
    store = openSqliteStore(':memory:')
    vms = openKind(keeperOf(store), machines)
  })
  afterEach(() => store.close())

  it('are stored with name and record in one commit, under the documented keys', async () => {
    const made = await vms.create({ ...fresh('Web-1'), owner: { kind: 'tasks', id: 't', name: 'x' } })
    const { entries } = await store.list('')
    expect(entries.map(entry => [entry.key, entry.revision])).toEqual([
      [`/limiquantix/v1/machines/${made.id}`, 1],
      ['/limiquantix/v1/names/machines/web-1', 1],
    ])
    expect(entries[0]?.value).toMatchObject({ format: 1, name: 'Web-1', config: { cpus: 1 }, phase: 'ready', hostId })
    expect(await vms.get(made.id)).toEqual(made)
    expect(await vms.findByName('WEB-1')).toEqual(made)
    expect(await openKind(keeperOf(store), machines).list()).toEqual([made])
  })

  it('have unique names per type, ignoring case', async () => {
    const made = await vms.create(fresh('web'))
    await expect(vms.create(fresh('WEB'))).rejects.toMatchObject({ code: 'name_taken' })
    await openKind(keeperOf(store), disks).create(fresh('web'))
    expect(await vms.list()).toEqual([made])
    const both = await Promise.allSettled([vms.create(fresh('db')), vms.create(fresh('db'))])
    expect(both.map(result => result.status).sort()).toEqual(['fulfilled', 'rejected'])
  })

  it('release their name when they are renamed or deleted', async () => {
    const web = await vms.create(fresh('web'))
    const db = await vms.create(fresh('db'))
    await expect(vms.update(db.id, { name: 'web' })).rejects.toMatchObject({ code: 'name_taken' })
    const renamed = await vms.update(web.id, { name: 'www' })
    expect([renamed.name, renamed.revision > web.revision]).toEqual(['www', true])
    expect((await vms.update(db.id, { name: 'web' })).name).toBe('web')
    expect((await vms.update(db.id, { name: 'Web' })).name).toBe('Web')
    await vms.delete(renamed.id)
    await vms.delete(renamed.id)
    expect((await vms.create(fresh('www'))).name).toBe('www')
  })

  it('change only if the caller has read the current revision', async () => {
    const made = await vms.create(fresh('web'))
    const changed = await vms.update(made.id, { config: { cpus: 2 } }, made.revision)
    await expect(vms.update(made.id, { config: { cpus: 3 } }, made.revision)).rejects.toMatchObject({
      code: 'etag_mismatch',
    })
    await expect(vms.delete(made.id, made.revision)).rejects.toMatchObject({ code: 'etag_mismatch' })
    expect(await vms.get(made.id)).toEqual(changed)
    expect(changed).toMatchObject({ createdAt: made.createdAt, config: { cpus: 2 }, name: 'web' })
    await expect(vms.update(newId(), { phase: 'deleting' })).rejects.toMatchObject({ code: 'not_found' })
  })

  it('keep their revision when a client changes nothing, but are written again without a revision', async () => {
    const made = await vms.create(fresh('web'))
    expect(await vms.update(made.id, { name: 'web', config: { cpus: 1 } }, made.revision)).toEqual(made)
    expect((await vms.update(made.id, {})).revision).toBeGreaterThan(made.revision)
  })

  it('lose none of many concurrent changes', async () => {
    const { id } = await vms.create(fresh('web', 0))
    const add = () => vms.update(id, present => ({ config: { cpus: present.config.cpus + 1 } }))
    await Promise.all(Array.from({ length: 10 }, add))
    expect((await vms.require(id)).config.cpus).toBe(10)
  })

  it('keep or drop their owner as requested', async () => {
    const owner = { kind: 'vms' as const, id: newId(), name: 'web' }
    const made = await vms.create({ ...fresh('disk'), owner })
    expect((await vms.update(made.id, { phase: 'ready' })).owner).toEqual(owner)
    expect((await vms.update(made.id, { owner: null })).owner).toBeUndefined()
    expect((await openKind(keeperOf(store), machines).require(made.id)).owner).toBeUndefined()
  })

  it('are never written in an unreadable form', async () => {
    const wrong: unknown = { ...fresh('web'), config: { cpus: 'two' } }
    await expect(vms.create(wrong as ReturnType<typeof fresh>)).rejects.toThrow()
    await expect(vms.create(fresh('../etc'))).rejects.toThrow()
    expect((await store.list('')).entries).toEqual([])
  })

  describe('of another host', () => {
    const theirs = () => openKind(keeperOf(store, newId()), machines)

    it('are readable, and changed only on explicit request', async () => {
      const made = await vms.create(fresh('web'))
      const other = theirs()
      expect(await other.list()).toEqual([made])
      const refused = { code: 'illegal_state', message: expect.stringContaining('"web" belongs to another host') }
      await expect(other.update(made.id, { phase: 'deleting' })).rejects.toMatchObject(refused)
      await expect(other.update(made.id, { name: 'www' })).rejects.toMatchObject(refused)
      await expect(other.delete(made.id)).rejects.toMatchObject(refused)
      expect(await vms.list()).toEqual([made])
      const anyHost = { ofAnyHost: true }
      expect(await other.update(made.id, { phase: 'deleting' }, undefined, anyHost)).toMatchObject({
        phase: 'deleting',
      })
      await other.delete(made.id, undefined, anyHost)
      expect(await vms.list()).toEqual([])
    })

    it('are skipped when a newer version wrote them, and logged once', async () => {
      const made = await vms.create(fresh('web'))
      const newer = { ...fresh('db'), format: 2, config: { cpus: 'as many as there are' } }
      const key = keyOf(machines, newId())
      await store.commit([{ op: 'put', key, value: newer }])
      const lines: string[] = []
      const log = pino({}, { write: (line: string) => void lines.push(line) })
      const other = openKind(keeperOf(store, newId(), log), machines)
      expect([await other.list(), await other.list()]).toEqual([[made], [made]])
      expect(lines.map(line => JSON.parse(line))).toEqual([expect.objectContaining({ level: 40, key })])
      // Without its own records, a host would delete their files as leftovers.
      await expect(vms.list()).rejects.toThrow()
    })
  })
})
