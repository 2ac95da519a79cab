import { expect } from 'vitest'
import type { Replication } from '../../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../backup-requests.ts'
import { HOST_NAME, type StageContext } from '../context.ts'
import { countOn, countOnReplica, keepsCounting, runTask, startCountingGuest } from '../counting-guest.ts'
import { type NfsExport, soon } from '../three-hosts.ts'

const NAME = 'counter'

interface Place {
  /** The first host, with its current session. */
  first: () => StageContext
  /** The host on which a VM runs. */
  hostOf: (vm: Vm) => Promise<StageContext>
  hostId: string
  /** Of a pool that all hosts share. */
  poolId: string
  backupTarget: NfsExport['source']
  /** Gets the replica, instead of the first host. */
  secondSite?: { siteId: string; context: StageContext }
}

/**
 * Starts a guest that writes all the time, with two snapshots, a backup job and a replica. Returns a function that
 * stops it, and checks that each of them has the writes up to its own time.
 */
export async function addProtectedCounter({ first, hostOf, hostId, poolId, backupTarget, secondSite }: Place) {
  const vm = await startCountingGuest(first(), NAME, { poolId, hostId, ticks: 18 })
  const written = async () => await keepsCounting(await hostOf(vm), vm)
  const countOfVm = async (name: string) =>
    await countOn(
      first(),
      (await first().vm(name)).config.disks.map(({ volumeId }) => volumeId),
    )
  /** Returns numbers that the guest has written before and after it. */
  const around = async (action: () => Promise<unknown>) => {
    const before = await written()
    await action()
    return { before, after: await written() }
  }
  const expectBetween = (count: number, { before, after }: { before: number; after: number }) => {
    expect(count).toBeGreaterThanOrEqual(before)
    expect(count).toBeLessThan(after)
  }

  const target = new BackupRequests(first())
  await target.addTarget(backupTarget)
  const backups = () => Object.assign(new BackupRequests(first()), { targetId: target.targetId })
  const schedule = { every: 'once', date: '2099-01-01' }
  const job = { name: NAME, backupTargetId: target.targetId, vmIds: [vm.id], schedule }
  const { id: jobId } = await first().api.post<{ id: string }>('/api/v1/backup-jobs', job)
  const where = secondSite ? { siteId: secondSite.siteId } : { targetHost: HOST_NAME }
  const replication = { name: NAME, vmId: vm.id, ...where, targetPool: 'local', enabled: false }
  const runJob = () => runTask(first(), `/backup-jobs/${jobId}/actions/run`)
  const snapshot = (name: string) => around(() => runTask(first(), `/vms/${vm.id}/snapshots`, { name }))

  const atSnapshot = { older: await snapshot('older'), newer: await snapshot('newer') }
  const atBackup = await around(runJob)
  const { id } = await first().api.post<Replication>('/api/v1/replications', replication)
  const replicate = () => runTask(first(), `/replications/${id}/actions/run`)
  const atReplica = await around(replicate)

  return async (): Promise<void> => {
    expectBetween(await countOnReplica(secondSite?.context ?? first(), id), atReplica)
    const atNewBackup = await around(runJob)
    const last = await written()
    await first().act(vm.id, 'stop')
    const count = await countOfVm(NAME)
    expect(count).toBeGreaterThanOrEqual(last)
    await replicate()
    expect(await countOnReplica(secondSite?.context ?? first(), id)).toBe(count)

    const both = async () => {
      const listed = await backups().list(vm.id)
      return listed.length === 2 && listed
    }
    for (const [at, backup] of (await until('both backups are listed', both, soon)).entries()) {
      await backups().restore(backup, { name: `restored-${at}`, poolId })
      expectBetween(await countOfVm(`restored-${at}`), at === 0 ? atNewBackup : atBackup)
    }

    const { items } = await first().api.get<SnapshotList>(`/api/v1/vms/${vm.id}/snapshots`)
    for (const [name, counts] of Object.entries(atSnapshot)) {
      await runTask(first(), `/vms/${vm.id}/snapshots/${items.find(each => each.name === name)?.id}/actions/revert`, {
        discardCurrentState: true,
      })
      expectBetween(await countOfVm(NAME), counts)
    }
  }
}
