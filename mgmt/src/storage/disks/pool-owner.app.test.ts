import { expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'
import { testCore } from '../../testing/core.ts'
import { createSimDisks } from './disk.driver.sim.ts'
import type { HostDisk } from './disk.schema.ts'
import { createDiskService } from './disk.service.ts'

const DISK = 'dm-uuid-mpath-36001405000000002'
const FILE_SYSTEM = '0198c0de-0000-7000-8000-0000000000f1'

it('the pool of another host is released with the name of its disk as confirmation, and can then be used', async () => {
  const server = await testApp()
  try {
    const admin = await server.logIn()
    const post = async (path: string, body: object) => (await server.send('POST', path, admin, body)).json()
    const path = `/api/v1/hosts/${server.deps.core.hostId}/disks`
    const disk = async () =>
      (await server.send('GET', path, admin)).json().items.find(({ id }: HostDisk) => id === DISK)
    const source = { type: 'disk', disk: DISK, fileSystem: FILE_SYSTEM }
    const create = () => post('/api/v1/pools', { name: 'again', source })
    expect(await disk()).toMatchObject({ formerPool: null, poolOwner: { hostName: null, isRunning: false } })
    expect((await create()).code).toBe('in_use')

    const release = (confirm: string) => post(`${path}/${DISK}/actions/release`, { confirm })
    expect(await release('yes')).toMatchObject({ code: 'invalid_request', message: expect.stringContaining(DISK) })
    expect((await server.deps.core.tasks.wait((await release(DISK)).taskId)).error).toBeNull()
    expect((await disk()).formerPool).toBe(FILE_SYSTEM)
    expect((await release(DISK)).code).toBe('illegal_state')
    expect((await server.deps.core.tasks.wait((await create()).taskId)).error).toBeNull()
  } finally {
    await server.close()
  }
})

it('it is neither released nor erased while its host responds', async () => {
  const core = testCore()
  const owner = { id: '0198c0de-0000-7000-8000-0000000000e1', name: 'neighbour', isRunning: true, isMember: false }
  const ports = {
    hosts: { hostIds: () => [core.hostId] },
    neighbours: { hostsAround: async () => [owner] },
    storage: { poolsOnDisks: async () => [] },
  }
  // Only what the checks need.
  const service = createDiskService(core, createSimDisks(), ports as unknown as Parameters<typeof createDiskService>[2])
  for (const action of [service.release, service.wipe])
    await expect(action(core.hostId, DISK, { confirm: DISK }, { name: 'admin' })).rejects.toThrow(
      'belongs to the host "neighbour", which is running',
    )
  await core.close()
})
