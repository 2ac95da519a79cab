import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { FailoverCapacity } from '../../cluster/placement/failover-capacity.schema.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { VmRecoveryPreview } from './recovery.schema.ts'

/** Whole services with etcd. The VMs have no disks, so any host can run them. */

const SOON = { timeout: 60_000, interval: 100 }
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost

const get = async <T>(path: string, host = alpha) => (await host.api('GET', path)).body as T
const find = async (name: string, host = alpha) =>
  (await get<{ items: Vm[] }>('/vms', host)).items.find(vm => vm.name === name) ?? expect.fail(`${name} is missing`)
const capacity = async () => (await get<FailoverCapacity>('/cluster/failover-capacity')).state
const alerts = async (host = alpha) =>
  (await get<{ items: Alert[] }>('/alerts?present=true', host)).items.map(({ title }) => title)
const create = (name: string, more: object) =>
  bravo.run('POST', '/vms', { name, hostId: bravo.id, memoryMiB: 512, disks: [], nics: [], ...more })

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-recovery-'))
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo', { directory })
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  expect(await alpha.api('PATCH', '/cluster/high-availability', { enabled: true })).toMatchObject({ status: 200 })
  // One host runs more than the other could take.
  expect(await alpha.api('PUT', '/settings/memory', { limitPercent: null })).toMatchObject({ status: 200 })
  await bravo.caughtUp()
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
}, 60_000)

test('a shortage raises an alert, and refuses starts only with admission control', async () => {
  // Nothing is available until both hosts are online.
  await expect.poll(async () => (await capacity()).availableMiB, SOON).toBeGreaterThan(0)
  const { availableMiB } = await capacity()
  const memoryMiB = Math.ceil((availableMiB * 0.6) / 1024) * 1024
  for (const name of ['first', 'second'])
    expect(await create(name, { memoryMiB, start: true })).toMatchObject({ error: null })
  await expect.poll(async () => (await capacity()).problem, SOON).toMatch(/^If bravo failed, 1 protected VM/)
  await expect.poll(() => alerts(), SOON).toContain('Insufficient failover capacity')

  const { failoverCapacity } = bravo.deps.features.cluster.service.peers
  await failoverCapacity.update({ admissionControl: true }, 0)
  expect((await create('third', { start: true })).error?.message).toContain('Insufficient failover capacity')
  const paths = [`/vms/${(await find('first')).id}/actions`, `/vms/${(await find('second')).id}/actions`]
  for (const path of paths) await bravo.run('POST', `${path}/stop`)
  await expect.poll(() => alerts(), SOON).not.toContain('Insufficient failover capacity')
  const responses = await Promise.all(paths.map(path => bravo.api('POST', `${path}/start`)))
  expect(responses.map(({ status }) => status).sort()).toEqual([202, 409])
}, 180_000)

test('a host that returns after its removal starts no VM that the cluster may have', async () => {
  await create('spare', { autostart: true })
  const path = `/cluster/members/${bravo.id}`
  const preview = () => get<VmRecoveryPreview>(`${path}/vm-recovery`)
  await expect
    .poll(async () => (await preview()).vms.find(({ name }) => name === 'spare'), SOON)
    .toMatchObject({ mayBeRunning: false })
  const { id } = await find('spare')
  // What a host takes along when it is removed is updated every few seconds.
  await expect.poll(() => readKind(bravo.deps.core.hostStore, vmKind).get(id), SOON).toMatchObject({ phase: 'ready' })
  const { port } = bravo.deps.config.listen
  await bravo.close()
  await expect.poll(async () => (await preview()).problem, SOON).toBeNull()
  expect(await alpha.run('POST', `${path}/actions/recover-vms`, { vmIds: [id] })).toMatchObject({ error: null })
  expect(
    await alpha.run('POST', `${path}/actions/declare-gone?acceptLoss=data`, {
      confirmName: 'bravo',
      recoverVms: false,
    }),
  ).toMatchObject({
    error: null,
  })
  expect((await find('spare')).state.hostId).toBe(alpha.id)

  bravo = await simulatedHost('bravo', { directory, port })
  await expect.poll(() => alerts(bravo), SOON).toContain('third may be running in the former cluster')
  const { backups, list } = bravo.deps.features.vms.service
  expect(await backups.context.tools.gate.mayAutostart((await find('third', bravo)).id)).toBe('never')
  // The history of the store still has the recovery.
  expect(list().map(({ name }) => name)).not.toContain('spare')
}, 180_000)
