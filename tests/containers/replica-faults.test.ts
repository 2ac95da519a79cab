import { afterAll, expect, it } from 'vitest'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { RecoveryPointList } from '../../mgmt/src/disaster-recovery/standby/points.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { until } from '../lib/wait.ts'
import { administratorAt } from '../system/administrator.ts'
import { type Accepted, BackupRequests } from '../system/backup-requests.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import {
  countOn,
  countOnReplica,
  keepsCounting,
  runTask,
  startCountingGuest,
  stateOf,
} from '../system/counting-guest.ts'
import { SERVICE, waitForRestart } from '../system/kill-service.ts'
import { expectDisks, ModelledVm } from '../system/modelled-vm.ts'
import { BRAVO, type NfsExport, soon } from '../system/three-hosts.ts'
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

  const [atSource, atTarget] = [new BackupRequests(source), new BackupRequests(target)]
  const standbyOf = async (name: string) => (await target.api.get<StandbyVm>(`/api/v1/standby-vms/${name}`)).state
  const timesOf = async (name: string) =>
    (await target.api.get<RecoveryPointList>(`/api/v1/standby-vms/${name}/recovery-points`)).items.map(({ at }) => at)
  const send = (name: string) => runTask(source, `/replications/${name}/actions/run`)
  const failOver = (name: string, body: object) =>
    runTask(target, `/standby-vms/${name}/actions/fail-over`, { update: false, start: false, ...body })
  const replicated = async (name: string, targetPool: string) => {
    const modelled = await ModelledVm.create(atSource, [await atSource.localPoolId()], { name })
    await modelled.writeElsewhere()
    await source.api.post('/api/v1/replications', { name, vmId: modelled.id, siteId, targetPool, enabled: false })
    await send(name)
    return modelled
  }

  it('goes back to its first point, after all these faults', async () => {
    const written = await countOnReplica(target, id)
    const [at] = await timesOf(id)
    await source.act(vm.id, 'stop')
    await failOver(id, { at, keepPoints: false })
    const volumeIds = (await target.vm(vm.name)).config.disks.map(({ volumeId }) => volumeId)
    expect(await countOn(target, volumeIds)).toBeLessThan(written)
  })

  it('lets a user test a point from before an attack, fail over to it, and try another', async () => {
    const shop = await replicated('shop', 'local')
    const first = shop.copy()
    await shop.writeElsewhere()
    await send('shop')
    const good = shop.copy()
    await shop.scramble()
    await runTask(target, '/standby-vms/shop/actions/refresh')
    await shop.writeElsewhere()
    await send('shop')
    const times = await timesOf('shop')

    await using visitor = await administratorAt(target.api.url, TASK_MS)
    const { click, choose } = controlsOf({ visitor })
    await visitor.page.goto('/backups?tab=standby')
    await choose('shop', 'Recovery points…')
    await click('Previous point')
    await visitor.page.getByRole('slider', { name: 'Timeline' }).press('ArrowLeft')
    await visitor.screenshot('recovery points')
    expect(await visitor.findingsInBothThemes()).toEqual([])
    await visitor.page.getByRole('dialog').getByRole('button', { name: 'Start test' }).click()
    await until('its test runs', async () => (await target.virsh('list --name')).includes('shop'), soon)
    await expectDisks(atTarget, await atTarget.vm((await standbyOf('shop')).testVmId ?? ''), good)
    await runTask(target, '/standby-vms/shop/actions/end-test')

    await until('its result is stored', async () => (await standbyOf('shop')).lastTest?.pointAt === times[1], soon)
    await visitor.page.reload()
    await choose('shop', 'Fail over…')
    await visitor.page.getByRole('radio', { name: 'Earlier point' }).check()
    await visitor.page.getByRole('slider', { name: 'Timeline' }).waitFor()
    await visitor.screenshot('fail over to a point')
    await click('Fail over')
    const hasFailedOver = async () => {
      const { status, taskId } = await standbyOf('shop')
      return status === 'paused' && taskId === null
    }
    await until('it has failed over', hasFailedOver, soon)
    const recovered = await target.vm('shop')
    expect(recovered.state.power).toBe('running')
    await expectDisks(atTarget, recovered, good)
    expect([await timesOf('shop'), visitor.problems]).toEqual([times, []])

    await target.act(recovered.id, 'stop')
    await atTarget.done(await target.api.change<Accepted>('DELETE', `/api/v1/vms/${recovered.id}`))
    await failOver('shop', { at: times[0] })
    await expectDisks(atTarget, await target.vm('shop'), first)
  })

  let share: NfsExport | undefined
  afterAll(() => share?.stop())

  it('refuses a cycle that its pool has no room for, and stays startable, also in another pool', async () => {
    share = await hosts.startNfs()
    const { id: poolId } = await runTask(target, '/pools', { name: 'small', source: share.source })
    const accepts = { role: 'administrator', replicas: { poolIds: [poolId], maxBytes: null } }
    await target.api.change('PATCH', `/api/v1/sites/${siteId}`, { accepts })
    const [large, small] = [await replicated('large', 'small'), await replicated('small', 'small')]
    const former = large.copy()
    // About 4 MiB stay free.
    const directory = `/run/limiquantix-pools/${poolId}`
    await target.run(`mount -o remount,size=$(($(df -k --output=used ${directory} | tail -1) + 4096))k ${directory}`)
    // A host measures the space of a shared pool every few seconds.
    const isMeasured = async () => (await target.api.get<Pool>(`/api/v1/pools/${poolId}`)).state.capacityBytes < 2 ** 30
    await until('the target has measured the pool', isMeasured, soon)
    await large.scramble()
    await small.writeElsewhere()
    await expect(send('large')).rejects.toThrow('The pool of the replica is too full')
    await until('the target says so', async () => (await standbyOf('large')).problem?.includes('too full'), soon)
    await send('small')
    await failOver('small', { keepPoints: false })
    await expectDisks(atTarget, await target.vm('small'), small.disks)

    await source.run('systemctl stop limiquantixd')
    const local = await atTarget.localPoolId()
    await target.api.change('PATCH', '/api/v1/standby-vms/large', { poolId: local })
    await until('it has moved', async () => (await standbyOf('large')).taskId === null, soon)
    await failOver('large', {})
    const recovered = await target.vm('large')
    expect(recovered.config.disks).toMatchObject([{ poolId: local }])
    await expectDisks(atTarget, recovered, former)
    await target.run(`mount -o remount,size=1g ${directory}`)
    await source.run('systemctl start limiquantixd')
  })
})
