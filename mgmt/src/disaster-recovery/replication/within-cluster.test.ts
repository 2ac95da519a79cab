import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'

/** Whole services with etcd. The VMs are in the local storage of bravo, and their replicas on alpha. */

vi.setConfig({ testTimeout: 180_000, hookTimeout: 300_000 })
const SOON = { timeout: 60_000, interval: 100 }
const SUCCESS = { status: 'succeeded', error: null }
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost

const get = async <T>(path: string) => (await alpha.api('GET', path)).body as T
const becomes = (path: string, state: object) => expect.poll(() => get(path), SOON).toMatchObject({ state })

async function replicated(name: string) {
  const wanted = { name, hostId: bravo.id, memoryMiB: 256, disks: [{ sizeGiB: 1 }], start: true }
  expect(await bravo.run('POST', '/vms', wanted)).toMatchObject(SUCCESS)
  await alpha.caughtUp()
  const created = await alpha.api('POST', '/replications', { name, vmId: name, intervalSeconds: 5 })
  expect(created.body).toMatchObject({ state: { standby: { hostId: alpha.id } } })
  await becomes(`/standby-vms/${name}`, { status: 'ready' })
  const [vm, { state }] = [await get<Vm>(`/vms/${name}`), await get<StandbyVm>(`/standby-vms/${name}`)]
  const config = { disks: state.disks.map(({ volumeId }) => ({ volumeId })) }
  return { vm, afterFailover: { id: vm.id, config, state: { hostId: alpha.id, power: 'running' } } }
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-replication-'))
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo', { directory })
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject(SUCCESS)
  await bravo.caughtUp()
})
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
})

test('a VM fails over to its replica only when it is off, and its former volume stays', async () => {
  const { vm, afterFailover } = await replicated('web')
  const path = '/standby-vms/web/actions/fail-over'
  expect((await alpha.api('POST', path, {})).body).toMatchObject({ message: expect.stringContaining('still running') })
  expect(await bravo.run('POST', '/vms/web/snapshots', { name: 'before' })).toMatchObject(SUCCESS)
  expect(await bravo.run('POST', '/vms/web/actions/stop')).toMatchObject(SUCCESS)
  await expect.poll(() => get('/vms'), SOON).toMatchObject({ items: [{ state: { power: 'off', taskId: null } }] })
  const snapshot = { kind: 'data', message: 'The snapshot "before" of "web" would be deleted.' }
  expect((await alpha.api('POST', path, {})).body).toMatchObject({
    code: 'would_lose',
    details: { losses: [snapshot] },
  })
  expect(await alpha.run('POST', `${path}?acceptLoss=data`, { keepPoints: false })).toMatchObject(SUCCESS)
  expect(await get('/vms/web')).toMatchObject(afterFailover)
  for (const list of ['/replications', '/vms/web/snapshots']) expect(await get(list)).toMatchObject({ items: [] })
  await becomes(`/volumes/${vm.config.disks[0]?.volumeId}`, { attachedTo: null, problem: null })
})

test('a replication reports that its standby was deleted, and does not create it again', async () => {
  await replicated('mail')
  // Neither the host of the VM nor that of its replica leaves unasked.
  for (const { id } of [alpha, bravo]) {
    const losses = [{ kind: 'replica', resource: { name: 'mail' } }]
    expect((await alpha.api('DELETE', `/cluster/members/${id}`)).body).toMatchObject({ details: { losses } })
  }
  expect((await alpha.api('DELETE', '/standby-vms/mail')).status).toBe(204)
  await becomes('/replications/mail', { replicaTime: null, problem: expect.stringContaining('was deleted') })
  expect(await alpha.deps.features.replication.service.problems()).toMatchObject([{ title: 'mail has no replica' }])
  expect(await get('/standby-vms')).toMatchObject({ items: [] })
})

test('the VM of a lost host fails over, and that host discards its copy when it returns', async () => {
  const { vm, afterFailover } = await replicated('db')
  const { port } = bravo.deps.config.listen
  await bravo.close()
  await expect.poll(() => get(`/cluster/members/${bravo.id}/vm-recovery`), SOON).toMatchObject({ problem: null })
  expect(await alpha.run('POST', '/standby-vms/db/actions/fail-over', { update: false })).toMatchObject(SUCCESS)
  expect(await get('/vms/db')).toMatchObject(afterFailover)
  bravo = await simulatedHost('bravo', { directory, port })
  await expect.poll(() => bravo.deps.features.vms.service.backups.context.driver.get(vm.id), SOON).toBeUndefined()
})

test('a failover leaves the standby its recovery points', async () => {
  const { vm } = await replicated('shop')
  expect(await bravo.run('POST', '/vms/shop/actions/stop')).toMatchObject(SUCCESS)
  await becomes('/vms/shop', { power: 'off', taskId: null })
  expect(await alpha.run('POST', '/standby-vms/shop/actions/fail-over', {})).toMatchObject(SUCCESS)
  expect(await get('/vms/shop')).toMatchObject({ id: vm.id, state: { hostId: alpha.id, power: 'running' } })
  await becomes('/standby-vms/shop', { status: 'paused', expiresAt: expect.any(String) })
})
