import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { HostDisk } from '../disks/disk.schema.ts'
import type { Pool } from '../storage.schema.ts'

const passphrase = 'open sesame at night'
const newPassphrase = 'close sesame at dawn'

describe('encrypted pools', () => {
  let server: TestApp
  let admin: object
  beforeAll(async () => {
    server = await testApp()
    admin = await server.logIn()
  })
  afterAll(() => server.close())

  const send = async (method: 'GET' | 'POST' | 'DELETE', path: string, payload?: object, headers = {}) =>
    await server.send(method, `/api/v1${path}`, { ...admin, 'if-match': '*', ...headers }, payload)
  const status = async (path: string, payload: object) => (await send('POST', path, payload)).statusCode
  const done = async (...request: Parameters<typeof send>) => {
    const response = await send(...request)
    expect([response.statusCode, response.json().message]).toEqual([202, undefined])
    expect((await server.deps.core.tasks.wait(response.json().taskId)).error).toBeNull()
    return String(response.json().resourceId)
  }
  const stateOf = async (id: string): Promise<Pool['state']> => (await send('GET', `/pools/${id}`)).json().state
  const idOf = (serial: string) => `ata-Simulated_SSD_${serial}`
  const disk = async (serial: string): Promise<HostDisk> => {
    const { items } = (await send('GET', `/hosts/${server.deps.core.hostId}/disks`)).json()
    return items.find((each: HostDisk) => each.serial === serial)
  }
  const onDisk = { type: 'disk', disk: idOf('DATA1'), encrypted: true }

  it.each([
    ['no passphrase', { source: onDisk }],
    ['a short one', { source: onDisk, passphrase: 'short' }],
    ['one of two lines', { source: onDisk, passphrase: `${passphrase}\nmore` }],
    ['one for an unencrypted pool', { source: { type: 'disk', disk: idOf('DATA1') }, passphrase }],
    ['an existing volume group', { source: { type: 'lvm-thin', group: 'pve', encrypted: true }, passphrase }],
  ])('are refused with %s', async (_, body) => {
    expect(await status('/pools', { name: 'bad', ...body })).toBe(400)
    expect((await disk('DATA1')).contents).toBeNull()
  })

  it('get more disks and another passphrase, and leave blank disks', async () => {
    const source = { type: 'lvm-thin', disks: [idOf('DATA1')], encrypted: true }
    const id = await done('POST', '/pools', { name: 'vault', source, passphrase, unlockAutomatically: true })
    const action = (name: string) => `/pools/${id}/actions/${name}`
    expect(await stateOf(id)).toMatchObject({ encrypted: true, locked: false, unlocksAutomatically: true })

    const disks = [idOf('DATA2')]
    expect(await status(action('add-disks'), { disks })).toBe(400)
    expect(await status(action('add-disks'), { disks, passphrase: newPassphrase })).toBe(422)
    await done('POST', action('add-disks'), { disks, passphrase })
    expect((await disk('DATA2')).contents).toMatch(/LUKS|encrypted/)

    expect(await status(action('change-passphrase'), { passphrase: newPassphrase, newPassphrase })).toBe(422)
    await done('POST', action('change-passphrase'), { passphrase, newPassphrase })
    expect(await status(action('set-automatic-unlock'), { passphrase, enabled: false })).toBe(422)
    await done('POST', action('set-automatic-unlock'), { passphrase: newPassphrase, enabled: false })
    expect((await stateOf(id)).unlocksAutomatically).toBe(false)

    await done('DELETE', `/pools/${id}`)
    for (const serial of ['DATA1', 'DATA2']) expect(await disk(serial)).toMatchObject({ contents: null, usedBy: null })
  })

  it('store neither the passphrase nor a hash of its request', async () => {
    const request = [
      'POST',
      '/pools',
      { name: 'vault', source: onDisk, passphrase },
      { 'idempotency-key': 'k' },
    ] as const
    const id = await done(...request)
    expect((await send(...request)).headers['idempotency-replayed']).toBeUndefined()
    const { stateDir, poolDir } = server.deps.config
    for (const directory of [stateDir, poolDir])
      for (const entry of await readdir(directory, { recursive: true, withFileTypes: true }))
        if (entry.isFile())
          expect((await readFile(join(entry.parentPath, entry.name))).includes(passphrase)).toBe(false)
    await done('DELETE', `/pools/${id}`)
  })

  it('other pools cannot be unlocked', async () => {
    const [own] = (await send('GET', '/pools')).json().items.filter((pool: Pool) => pool.state.default)
    expect(await status(`/pools/${own.id}/actions/unlock`, { passphrase })).toBe(409)
  })
})
