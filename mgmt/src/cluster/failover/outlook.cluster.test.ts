import { expect, onTestFinished, test } from 'vitest'
import type { HostMaintenancePreview } from '../../host/maintenance/maintenance.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'
import { recordKey } from '../../testing/keys.ts'
import { randomFrom } from '../../testing/simulation/random.ts'
import { createOutlook } from './outlook.ts'

const SEEDS = Array.from(
  { length: Number(process.env.SEEDS ?? (process.env.FULL === '1' ? 25 : 4)) },
  (_, at) => at + 1,
)
const TEST_MS = 180_000

/** Three or four hosts with a memory limit, running VMs on shared and local storage, and rules. Most VMs are on the last host. */
async function randomCluster(seed: number) {
  const random = randomFrom(seed)
  const cluster = await clusterWithPool(['alpha', 'bravo', 'charlie', ...(random.oneIn(2) ? ['delta'] : [])])
  onTestFinished(cluster.close)
  const { hosts, send } = cluster
  const last = hosts.at(-1) ?? expect.fail()
  const { etag } = await send('GET', '/settings/memory')
  const limitPercent = random.pick([100, 100, 125])
  expect((await send('PUT', '/settings/memory', { limitPercent }, { 'if-match': etag })).status).toBe(200)

  const vmIds: string[] = []
  for (const host of hosts) {
    let freeMiB = (0.85 * host.deps.features.hosts.service.get(host.id).host.state.memoryBytes) / 2 ** 20
    for (let count = host === last ? 3 + random.below(3) : 1 + random.below(2); count > 0; count--) {
      const share = (host === last ? 20 + random.below(30) : 40 + random.below(60)) / 100
      const memoryMiB = 256 * Math.max(1, Math.floor((freeMiB * share) / 256))
      freeMiB -= memoryMiB
      const disks = random.oneIn(6) ? { disks: [{ sizeGiB: 1 }] } : {}
      vmIds.push(await cluster.vm(`vm${vmIds.length}`, { hostId: host.id, memoryMiB, start: true, ...disks }))
    }
  }
  const some = <T>(all: readonly T[]) => [...new Set([random.pick(all), random.pick(all.slice(-3))])]
  for (let index = random.below(4); index > 0; index--) {
    const type = random.pick(['apart', 'together', 'hosts'])
    const rule = { name: `rule${index}`, type, strength: random.oneIn(4) ? 'should' : 'must', vmIds: some(vmIds) }
    // Rules that contradict others are refused.
    await send('POST', '/cluster/placement-rules', {
      ...rule,
      ...(type === 'hosts' && { hostIds: some(hosts.map(({ id }) => id)) }),
    })
  }
  const vms = async (): Promise<Vm[]> => (await send('GET', '/vms')).body.items
  return { ...cluster, last, vms }
}

test.each(SEEDS)(
  'the VMs that are shown as protected are those that a failure restarts (seed %i)',
  { timeout: TEST_MS },
  async seed => {
    const { hosts, last, vms } = await randomCluster(seed)
    const { failover } = last.deps.features.vms.service
    const eligible: string[] = []
    for (const vm of failover.ownVms()) if ((await vm.whyUnprotected()) === null) eligible.push(vm.id)
    const outlook = createOutlook({
      core: last.deps.core,
      vms: () => failover,
      protections: { of: id => (eligible.includes(id) ? null : 'It is not eligible.') },
      cluster: async () => ({ members: hosts.map(({ id }) => ({ id, voter: true, status: 'online' })) as never }),
      lease: () => undefined,
      isEnabled: () => true,
      changed: () => {},
    })
    await outlook.update()
    const shown = eligible.filter(id => outlook.reasonOf(id) === undefined)

    await last.cutOff()
    const powers = async () => (await vms()).filter(vm => vm.state.hostId === last.id).map(vm => vm.state.power)
    await expect.poll(async () => new Set(await powers()), SOON).toEqual(new Set(['unknown']))
    const coordinator = hosts[0]?.deps.features.vms.service.failover ?? expect.fail()
    const fence = { key: recordKey('settings', 'no-lease'), revision: 0 }
    const restarted: string[] = []
    // A failover keeps trying.
    for (const id of [...eligible, ...eligible]) {
      const to = await coordinator
        .takeOver(id, last, fence)
        .catch(error => void expect(error.code).toBe('illegal_state'))
      if (to !== undefined) restarted.push(id)
    }
    expect(restarted).toEqual(shown)
    const running = async () =>
      (await vms()).filter(({ id, state }) => eligible.includes(id) && state.power === 'running')
    await expect.poll(async () => (await running()).map(({ id }) => id).sort(), SOON).toEqual(shown.toSorted())
  },
)

test.each(SEEDS)('maintenance mode does what its preview said (seed %i)', { timeout: TEST_MS }, async seed => {
  const { last, vms, send, done } = await randomCluster(seed)
  const path = `/hosts/${last.id}`
  const preview = async (): Promise<HostMaintenancePreview> => (await send('GET', `${path}/maintenance`)).body
  const before = await preview()
  await done(`${path}/actions/enter-maintenance?maxShutdowns=${before.shutdowns}`)
  const outcomes = async (listed: readonly { id: string }[]) => {
    const all = await vms()
    return listed
      .map(({ id }) => all.find(vm => vm.id === id)?.state)
      .map(state => `${state?.power} on ${state?.hostName}`)
  }
  await expect
    .poll(() => outcomes(before.vms), SOON)
    .toEqual(before.vms.map(({ hostName }) => (hostName === null ? `off on ${last.name}` : `running on ${hostName}`)))

  const { evacuated = [] } = await preview()
  await done(`${path}/actions/exit-maintenance`)
  await expect
    .poll(() => outcomes(evacuated), SOON)
    .toEqual(evacuated.map(({ hostName, reason }) => `running on ${reason === null ? last.name : hostName}`))
})
