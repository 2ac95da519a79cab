import { expect, it } from 'vitest'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { until } from '../lib/wait.ts'
import { StageContext } from '../system/context.ts'
import { countOnReplica, keepsCounting, runTask, startCountingGuest, stateOf } from '../system/counting-guest.ts'
import { SERVICE, waitForRestart } from '../system/kill-service.ts'
import { BRAVO, soon } from '../system/three-hosts.ts'
import { KILLED_SERVICE, killed, tolerate } from './lab/health.ts'
import { bootSecondSite, pairSites, untilConnected } from './lab/sites.ts'
import { onContainers } from './lab/suite.ts'

const SCRATCH = '/srv/local/backup-scratch'
const LOGS = '/srv/local/replica-logs'
const WORKER = 'limiquantix-replication'

onContainers('the replica of a guest that writes to two disks', { name: 'replica-faults' }, hosts => {
  const [source, target] = [new StageContext(), new StageContext()]
  let vm: Vm
  let [siteId, id] = ['', '']

  const cycle = () => runTask(source, `/replications/${id}/actions/run`)
  const signalWorker = (signal: string) => source.run(`systemctl kill --signal=${signal} ${WORKER}`)
  const isCaptured = async () =>
    (await source.virsh(`qemu-monitor-command ${vm.id} query-block-exports`)).includes('lqx-view-1')
  const untilReleased = () =>
    until(
      'the capture has ended',
      async () => !(await source.virsh(`qemu-monitor-command ${vm.id} query-named-block-nodes`)).includes('lqx-view'),
      soon,
    )
  const expectToCatchUp = async () => {
    const written = await keepsCounting(source, vm)
    await cycle()
    expect(await countOnReplica(target, id)).toBeGreaterThanOrEqual(written)
  }
  /** To the guest, a stopped worker is the same as a target that takes no data. */
  const beginStuckCycle = async () => {
    await cycle()
    await signalWorker('STOP')
    const outcome = cycle().then(() => 'succeeded', String)
    await until('the disks are captured', isCaptured, soon)
    return { outcome }
  }
  const killService = async (context: StageContext) => {
    tolerate(KILLED_SERVICE)
    const pid = await context.run(SERVICE)
    await context.run(`kill -9 ${pid}`)
    await signalWorker('CONT')
    await waitForRestart(context, pid)
    await untilConnected(siteId, source.api, target.api)
  }

  it('is a state that the guest was in', async () => {
    Object.assign(source, { machine: hosts.first, api: hosts.api })
    Object.assign(target, { api: await bootSecondSite(hosts), machine: hosts.machineOf(BRAVO) })
    siteId = await pairSites(source.api, target.api)
    // Small file systems of their own, to fill up.
    await source.run(`mount --mkdir -t tmpfs -o size=40m,mode=711 tmpfs ${SCRATCH}`)
    await target.run(`mount --mkdir -t tmpfs -o size=40m,mode=700 tmpfs ${LOGS}`)
    vm = await startCountingGuest(source, 'counter')
    await keepsCounting(source, vm)
    const replication = { name: vm.name, vmId: vm.id, siteId, enabled: false }
    id = (await source.api.post<Replication>('/api/v1/replications', replication)).id
    await cycle()
    await expectToCatchUp()
    expect((await stateOf(source, id)).lastCycle?.reason).toBeNull()
  })

  it('is that of the capture when the transfer hangs, while the guest writes on', async () => {
    const { outcome } = await beginStuckCycle()
    const writtenMeanwhile = await keepsCounting(source, vm)
    await signalWorker('CONT')
    expect(await outcome).toBe('succeeded')
    expect(await countOnReplica(target, id)).toBeLessThan(writtenMeanwhile)
  })

  it('gives up a capture before its scratch space is full', async () => {
    const { outcome } = await beginStuckCycle()
    // Paused, because the reserve of so small a file system lasts only seconds.
    await source.virsh(`suspend ${vm.id}`)
    await source.run(`cat /dev/zero >${SCRATCH}/filler 2>/dev/null || true`)
    await untilReleased()
    await source.virsh(`resume ${vm.id}`)
    await keepsCounting(source, vm)
    await source.run(`rm ${SCRATCH}/filler`)
    await signalWorker('CONT')
    expect(await outcome).toContain('too full to hold the blocks')
  })

  it('stays as it is on a full target, which does not affect the guest', async () => {
    await target.run(`fallocate -l 39m ${LOGS}/filler`)
    const written = await keepsCounting(source, vm)
    await expect(cycle()).rejects.toThrow('too full to hold the changes')
    expect(await isCaptured()).toBe(false)
    await keepsCounting(source, vm)
    expect(await countOnReplica(target, id)).toBeLessThan(written)
    await target.run(`rm ${LOGS}/filler`)
  })

  it.each([
    ['source', source],
    ['target', target],
  ])('catches up without a comparison when the service of the %s is killed in a cycle', async (_side, context) => {
    const { outcome } = await beginStuckCycle()
    await killService(context)
    await outcome
    await untilReleased()
    await expectToCatchUp()
    expect((await stateOf(source, id)).lastCycle?.reason).toBeNull()
  })

  it('catches up when the worker is killed', async () => {
    tolerate(killed(WORKER))
    const { outcome } = await beginStuckCycle()
    await signalWorker('KILL')
    await outcome
    await expectToCatchUp()
  })
})
