import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { HostDisk } from '../disks/disk.schema.ts'

const GIB = 1024 ** 3

describe('a pool on a disk', () => {
  let server: TestApp
  let admin: object
  beforeAll(async () => {
    server = await testApp()
    admin = await server.logIn()
  })
  afterAll(() => server.close())

  const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) =>
    await server.send(method, `/api/v1${path}`, { ...admin, 'if-match': '*' }, payload)
  /** Sends the request, and waits for its task. */
  const done = async (method: 'POST' | 'DELETE', path: string, payload?: object) => {
    const response = await send(method, path, payload)
    expect([response.statusCode, response.json().message]).toEqual([202, undefined])
    expect((await server.deps.core.tasks.wait(response.json().taskId)).error).toBeNull()
    return String(response.json().resourceId)
  }
  const disksPath = () => `/hosts/${server.deps.core.hostId}/disks`
  const disk = async (serial: string): Promise<HostDisk> => {
    const { items } = (await send('GET', disksPath())).json()
    return items.find((each: HostDisk) => each.serial === serial)
  }

  it('is created, kept while it is in use, and removed', async () => {
    const { id, sizeBytes } = await disk('DATA1')
    const source = { type: 'disk', disk: id }
    const poolId = await done('POST', '/pools', { name: 'fast', source })
    const pool = (await send('GET', `/pools/${poolId}`)).json()
    expect(pool).toMatchObject({
      config: { type: 'disk', source, maintenance: false },
      state: { phase: 'ready', status: 'online', capacityBytes: sizeBytes, content: ['volumes', 'images'] },
    })
    expect((await disk('DATA1')).usedBy?.pool?.name).toBe('fast')
    expect((await send('POST', '/pools', { name: 'again', source })).json().code).toBe('in_use')

    const volumeId = await done('POST', '/volumes', { name: 'data', poolId, sizeBytes: GIB })
    expect((await send('GET', `/volumes/${volumeId}`)).json().state.problem).toBeNull()
    const refusal = (await send('DELETE', `/pools/${poolId}`)).json()
    expect([refusal.code, refusal.message]).toEqual(['in_use', expect.stringContaining('"data"')])
    await done('DELETE', `/volumes/${volumeId}`)

    await done('DELETE', `/pools/${poolId}`)
    expect((await send('GET', `/pools/${poolId}`)).statusCode).toBe(404)
    expect(await disk('DATA1')).toMatchObject({ contents: null, usedBy: null })
  })

  it('accepts nothing new during maintenance, and can be renamed', async () => {
    const poolId = await done('POST', '/pools', {
      name: 'old',
      source: { type: 'disk', disk: (await disk('DATA2')).id },
    })
    const changed = await send('PATCH', `/pools/${poolId}`, { name: 'quiet', maintenance: true })
    expect([changed.json().name, changed.json().config.maintenance]).toEqual(['quiet', true])
    const volume = { name: 'late', poolId, sizeBytes: GIB }
    expect((await send('POST', '/volumes', volume)).json().message).toMatch('"quiet" is in maintenance mode')
    await send('PATCH', `/pools/${poolId}`, { maintenance: false })
    await done('POST', '/volumes', volume)
  })

  it('is never created on a disk that is in use, or contains data', async () => {
    for (const [serial, reason] of [
      ['SYSTEM', 'This is the system disk of the host'],
      ['PHOTOS', 'is not blank'],
    ] as const) {
      const source = { type: 'disk', disk: (await disk(serial)).id }
      const refusal = (await send('POST', '/pools', { name: 'bad', source })).json()
      expect([refusal.code, refusal.message]).toEqual(['in_use', expect.stringContaining(reason)])
    }
    const source = { type: 'disk', disk: 'ata-NONE' }
    expect((await send('POST', '/pools', { name: 'bad', source })).json().code).toBe('not_found')
    expect((await send('POST', '/pools', { name: 'bad', source: { type: 'tape' } })).json().code).toBe(
      'invalid_request',
    )
    expect((await send('GET', '/pools')).json().items.map((each: { name: string }) => each.name)).not.toContain('bad')
  })

  it('is refused with a name that is taken, and its disk stays blank', async () => {
    const source = { type: 'disk', disk: (await disk('DATA3')).id }
    expect((await send('POST', '/pools', { name: 'quiet', source })).json().code).toBe('name_taken')
    expect(await disk('DATA3')).toMatchObject({ contents: null, usedBy: null })
  })

  it('can be created after the disk was erased, which requires its name as confirmation', async () => {
    const wipe = async (serial: string) => `${disksPath()}/${(await disk(serial)).id}/actions/wipe`
    const photos = (await disk('PHOTOS')).id
    expect((await send('POST', await wipe('PHOTOS'), { confirm: 'photos' })).json().code).toBe('invalid_request')
    expect((await send('POST', await wipe('SYSTEM'), { confirm: (await disk('SYSTEM')).id })).json().code).toBe(
      'in_use',
    )
    expect((await disk('PHOTOS')).contents).toMatch('ntfs')
    await done('POST', await wipe('PHOTOS'), { confirm: photos })
    expect((await disk('PHOTOS')).contents).toBeNull()
    await done('POST', '/pools', { name: 'large', source: { type: 'disk', disk: photos } })
  })

  it('can be one from before an installation, which is never erased', async () => {
    const { id, formerPool } = await disk('FORMER')
    const source = { type: 'disk', disk: id }
    expect((await send('POST', '/pools', { name: 'back', source })).json().code).toBe('in_use')
    const poolId = await done('POST', '/pools', { name: 'back', source: { ...source, fileSystem: formerPool } })
    expect((await disk('FORMER')).usedBy?.pool?.name).toBe('back')
    const again = { name: 'twice', source: { ...source, fileSystem: formerPool } }
    expect((await send('POST', '/pools', again)).json().code).toBe('in_use')
    await done('DELETE', `/pools/${poolId}`)
    expect(await disk('FORMER')).toMatchObject({ formerPool, usedBy: null })
  })

  it('the pool on the system disk cannot be removed', async () => {
    const [own] = (await send('GET', '/pools')).json().items.filter((pool: { name: string }) => pool.name === 'local')
    expect((await send('DELETE', `/pools/${own.id}`)).json().code).toBe('illegal_state')
  })
})
