import { pino } from 'pino'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { newId } from '../lib/id.ts'
import { openSqliteStore } from '../store/sqlite.ts'
import { defineKind, defineRecord } from './declarations.ts'
import { keyOf } from './keys.ts'
import { openKind, reassigning } from './kind-store.ts'
import { openRecords } from './record-store.ts'
import { transact } from './transaction.ts'
import { withUnknownFields } from './unknown-fields.ts'

const Config = z.strictObject({
  cpus: z.number(),
  folderId: z.string().optional(),
  limits: z.strictObject({ iops: z.number() }).optional(),
  disks: z.array(z.strictObject({ id: z.string(), bus: z.string() })).optional(),
  moves: z.array(z.strictObject({ volumeId: z.string(), step: z.number() })).optional(),
  rules: z.array(z.strictObject({ port: z.number() })).optional(),
  source: z
    .union([
      z.strictObject({ type: z.literal('a') }),
      z.strictObject({ type: z.literal('b'), path: z.string().optional() }),
    ])
    .optional(),
})
type Config = z.infer<typeof Config>
const written = (stored: object, next: Omit<Config, 'cpus'>) => {
  const { cpus: _, ...rest } = withUnknownFields(Config, { cpus: 1, ...stored }, { cpus: 2, ...next }) as Config
  return rest
}

it('keeps unknown fields at any depth, and not the known ones that were removed', () => {
  const stored = { regionId: 'p', folderId: 'f', limits: { iops: 1, burst: 5 } }
  expect(written(stored, { limits: { iops: 2 } })).toEqual({ regionId: 'p', limits: { iops: 2, burst: 5 } })
  expect(written(stored, { folderId: undefined })).toEqual({ regionId: 'p' })
})

it('matches the elements of arrays by identity, not by position', () => {
  const disk = (id: string, bus = 'sata') => ({ id, bus })
  const disks = ['a', 'b', 'c'].map(id => ({ ...disk(id), serial: id }))
  expect(written({ disks }, { disks: [disk('new'), disk('c', 'scsi'), disk('b')] })).toEqual({
    disks: [disk('new'), { ...disk('c', 'scsi'), serial: 'c' }, disks[1]],
  })
  const moves = ['a', 'b'].map(volumeId => ({ volumeId, step: 1, note: volumeId }))
  expect(written({ moves }, { moves: [{ volumeId: 'b', step: 2 }] })).toEqual({ moves: [{ ...moves[1], step: 2 }] })
  const rules = [22, 80].map(port => ({ port, from: `network ${port}` }))
  expect(written({ rules }, { rules: [{ port: 80 }, { port: 443 }] })).toEqual({ rules: [rules[1], { port: 443 }] })
})

it('never gives an unknown field the meaning of a known one', () => {
  const stored = { regionId: 'p', source: { type: 'a', path: '/old' } }
  expect(written(stored, { source: { type: 'a' } })).toEqual(stored)
  expect(written(stored, { source: { type: 'b' } })).toEqual({ regionId: 'p', source: { type: 'b' } })
})

const permissions = { read: 'vms:read', write: 'vms:write' } as const
const guests = defineKind({
  name: 'guests',
  noun: 'guest',
  scope: 'owner',
  restore: 'preselected',
  config: Config,
  permissions,
  events: 'manual',
})
const Lock = z.strictObject({ by: z.string(), count: z.number() })
const locks = defineRecord({ key: 'locks/', schema: Lock, scope: 'cluster', identity: lock => lock.by })

function open() {
  const store = openSqliteStore(':memory:')
  onTestFinished(() => store.close())
  return store
}

it('a resource keeps them when it is changed or reassigned, and never returns them', async () => {
  const store = open()
  const records = openKind({ store, log: pino({ level: 'silent' }), owns: () => true }, guests)
  const { id } = await records.create({ name: 'web', config: { cpus: 1 }, phase: 'ready', hostId: newId() })
  const key = keyOf(guests, id)
  const value = { ...((await store.get(key))?.value as object), regionId: 'p', config: { cpus: 1, numa: true } }
  await store.commit([{ op: 'put', key, value }])

  const renamed = await records.update(id, { name: 'www', config: { cpus: 2 } })
  const hostId = newId()
  await transact(store, [reassigning(store, guests, id, { hostId, config: { cpus: 3 } })])
  expect((await store.get(key))?.value).toMatchObject({
    name: 'www',
    hostId,
    regionId: 'p',
    config: { cpus: 3, numa: true },
  })
  expect(JSON.stringify([renamed, await records.list()])).not.toMatch(/regionId|numa/)
})

it('a record keeps one that is added during the write, and its successor inherits none', async () => {
  const store = open()
  const key = keyOf(locks, 'a')
  let isFirst = true
  const commit: typeof store.commit = async (...args) => {
    if (isFirst) await store.commit([{ op: 'put', key, value: { by: 'alpha', count: 1, reason: 'backup' } }])
    isFirst = false
    return await store.commit(...args)
  }
  const records = openRecords({ ...store, commit }, locks)
  await records.put('a', { by: 'alpha', count: 2 })
  expect((await store.get(key))?.value).toEqual({ by: 'alpha', count: 2, reason: 'backup' })
  expect((await records.get('a'))?.value).toEqual({ by: 'alpha', count: 2 })
  await records.put('a', { by: 'bravo', count: 1 })
  expect((await store.get(key))?.value).toEqual({ by: 'bravo', count: 1 })
})
