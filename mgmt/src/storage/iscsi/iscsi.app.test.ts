import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import { kindPrefix } from '../../testing/keys.ts'
import { FoundTargets, HostIscsi } from './iscsi.schema.ts'

const DISKS = 'iqn.2026-12.example.nas:disks'
const BACKUP = 'iqn.2026-12.example.nas:backup'

describe('iSCSI targets of a host', () => {
  let server: TestApp
  let admin: object
  let path: string
  beforeAll(async () => {
    server = await testApp()
    admin = await server.logIn()
    const [host] = (await server.send('GET', '/api/v1/hosts', admin)).json().items
    path = `/api/v1/hosts/${host.id}/iscsi`
  })
  afterAll(() => server.close())

  const get = async () => HostIscsi.parse((await server.send('GET', path, admin)).json())
  /** Runs a task to its end. */
  const run = async (method: 'POST' | 'DELETE', url: string, body?: object) => {
    const response = await server.send(method, url, admin, body)
    expect(response.statusCode).toBe(202)
    return await server.deps.core.tasks.wait(response.json().taskId)
  }

  it('are found by the address of the storage system', async () => {
    const found = await server.send('POST', `${path}/actions/discover`, admin, { address: ' nas.example ' })
    expect(FoundTargets.parse(found.json()).items[0]).toEqual({
      target: DISKS,
      portals: ['nas.example:3260', 'nas.example:3261'],
    })
    const silent = await server.send('POST', `${path}/actions/discover`, admin, { address: 'error.example' })
    expect([silent.json().code, silent.json().message]).toEqual(['unavailable', expect.stringContaining('respond')])
  })

  it('are found with CHAP where the discovery requires it', async () => {
    const discover = async (more: object) =>
      (await server.send('POST', `${path}/actions/discover`, admin, { address: 'chap.example', ...more })).json()
    expect((await discover({})).message).toContain('If it requires CHAP for discovery')
    expect((await discover({ chap: { user: 'u', password: 'correct-password' } })).items).toHaveLength(2)
  })

  it('may have names outside of the standard, which are stored where earlier versions do not read', async () => {
    const target = 'iqn.2015-1.example:RAID.data1'
    const shared = '/api/v1/cluster/iscsi/targets'
    expect((await run('POST', shared, { target, portals: ['10.0.0.5'] })).status).toBe('succeeded')
    expect((await get()).targets).toMatchObject([{ target, state: 'connected' }])
    const { store, hostStore, hostId } = server.deps.core
    expect((await hostStore.list(`${kindPrefix('settings')}iscsi-target-${hostId}-`)).entries).toEqual([])
    expect((await store.list(`${kindPrefix('settings')}iscsi-shared-`)).entries).toEqual([])
    const [{ id }] = (await server.send('GET', '/api/v1/cluster/iscsi', admin)).json().targets
    expect((await run('DELETE', `${shared}/${id}`)).status).toBe('succeeded')
    expect((await get()).targets).toEqual([])
  })

  it('are connected, by all paths', async () => {
    const task = await run('POST', `${path}/targets`, { target: DISKS, portals: ['10.0.0.5', '10.0.0.6:3260,1'] })
    expect(task.status).toBe('succeeded')
    const [target] = (await get()).targets
    expect(target).toMatchObject({ target: DISKS, state: 'connected', user: null, problem: null })
    expect(target?.portals.map(({ address }) => address)).toEqual(['10.0.0.5:3260', '10.0.0.6:3260'])
    expect(target?.disks).toHaveLength(1)
  })

  it('report which path is missing', async () => {
    await run('POST', `${path}/targets`, { target: DISKS, portals: ['error.example'] })
    const [target] = (await get()).targets
    expect(target).toMatchObject({ state: 'degraded', problem: expect.stringContaining('error.example') })
  })

  it('require the right password, which is never returned', async () => {
    const request = { target: BACKUP, portals: ['10.0.0.5'], chap: { user: 'host1', password: 'a-wrong-one' } }
    expect(await run('POST', `${path}/targets`, request)).toMatchObject({ status: 'failed' })
    expect((await get()).targets).toHaveLength(1)
    const chap = { user: 'host1', password: 'correct-password' }
    expect(await run('POST', `${path}/targets`, { ...request, chap })).toMatchObject({ status: 'succeeded' })
    const response = await server.send('GET', path, admin)
    expect(response.json().targets[1].user).toBe('host1')
    expect(response.body).not.toContain(chap.password)
  })

  it('keep the working password when one for another path is wrong', async () => {
    const chap = { user: 'host1', password: 'a-wrong-one' }
    await run('POST', `${path}/targets`, { target: BACKUP, portals: ['10.0.0.6'], chap })
    const state = async () => (await get()).targets.find(({ target }) => target === BACKUP)?.state
    expect(await state()).toBe('degraded')
    await run('POST', `${path}/targets`, { target: BACKUP, portals: ['10.0.0.7'] })
    expect(await state()).toBe('connected')
  })

  it('keep mutual CHAP when a path is added, and need another password for it', async () => {
    const request = { target: BACKUP, portals: ['10.0.0.5'] }
    const login = { user: 'host1', password: 'correct-password' }
    const same = await server.send('POST', `${path}/targets`, admin, { ...request, chap: { ...login, mutual: login } })
    expect([same.json().code, same.body]).toEqual(['invalid_request', expect.stringContaining('different passwords')])
    const mutual = { user: 'array', password: 'password-of-array' }
    await run('POST', `${path}/targets`, { ...request, chap: { ...login, mutual } })
    await run('POST', `${path}/targets`, { ...request, portals: ['10.0.0.8'] })
    expect((await get()).targets[1]?.mutualUser).toBe('array')
    for (const url of [path, '/api/v1/audit'])
      expect((await server.send('GET', url, admin)).body).not.toContain(mutual.password)
    await run('POST', `${path}/targets`, { ...request, chap: login })
    expect((await get()).targets[1]?.mutualUser).toBeUndefined()
  })

  it('are disconnected', async () => {
    const [target] = (await get()).targets
    expect(await run('DELETE', `${path}/targets/${target?.id}`)).toMatchObject({ status: 'succeeded' })
    expect((await get()).targets.map(each => each.target)).toEqual([BACKUP])
    expect((await server.send('DELETE', `${path}/targets/${target?.id}`, admin)).statusCode).toBe(404)
  })

  it('are refused with an invalid address or name', async () => {
    for (const wrong of [{ portals: ['a b'] }, { target: 'iqn.2026-12.x:../../etc' }, { target: '../disks' }]) {
      const response = await server.send('POST', `${path}/targets`, admin, {
        target: DISKS,
        portals: ['nas'],
        ...wrong,
      })
      expect(response.json().code).toBe('invalid_request')
    }
  })
})
