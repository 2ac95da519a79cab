import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { together } from '../../core/lib/together.ts'
import { runOnPeer } from '../../core/tasks/run-on-peer.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupContext } from '../backup.context.ts'
import { jobKind, type StoredJob } from '../backup.kind.ts'
import { requireWritable } from '../targets/target.rules.ts'
import { type InventoryVm, jobRef, jobView, membersOf } from './job.rules.ts'
import { type RunParts, runJob } from './job.run.ts'
import { selectsNothing } from './selection.rules.ts'

const invalid = (message: string) => new ApiError('invalid_request', message)

export type JobService = ReturnType<typeof createJobService>

export function createJobService(context: BackupContext, parts: RunParts) {
  const { core, store, ports } = context

  const resources = createResourceService(core, jobKind, {
    limit: { max: 100, advice: 'Select VMs by tag or folder to combine jobs.' },
    async check({ config }) {
      const { backupTargetId, copyBackupTargetId } = config
      if (selectsNothing(config)) throw invalid('Select VMs, tags or folders, or all VMs.')
      if (copyBackupTargetId === backupTargetId) throw invalid('Choose a different target for the copies.')
      const used = (await store.targets.list()).filter(({ id }) => id === backupTargetId || id === copyBackupTargetId)
      for (const target of used) requireWritable(target)
      return undefined
    },
    async view(jobs) {
      const inventory = await store.inventory()
      return jobs.map(job => jobView(job, inventory, Date.now()))
    },
  })

  /** One task, which also follows the runs on the other hosts of these VMs. */
  const start = (job: StoredJob, vms: readonly InventoryVm[], by: Requestor) => {
    const own = vms.filter(vm => core.owns(vm))
    const otherHostIds = [...new Set(vms.filter(vm => !core.owns(vm)).map(({ hostId }) => hostId))]
    const onPeer = (hostId: string, task: TaskContext) =>
      runOnPeer(ports.peers, hostId, { path: `/api/v1/backup-jobs/${job.id}/actions/run?hostId=${hostId}` }, task)
    const spec = { kind: 'backup-job.run', title: `Run backup job ${job.name}`, targets: [jobRef(job)] }
    return core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, async task => {
      const here = own.length === 0 ? [] : [runJob(context, parts, { job, vms: own, by }, task)]
      await together([...here, ...otherHostIds.map(hostId => onPeer(hostId, task))])
    })
  }

  return {
    resources,
    start,
    async runNow(id: string, hostId: string | undefined, by: Requestor) {
      const job = await resources.store.require(id)
      const all = membersOf(job, await store.inventory()).map(({ vm }) => vm)
      if (all.length === 0) throw new ApiError('illegal_state', `No VM matches the job "${job.name}". Edit the job.`)
      return await start(
        job,
        all.filter(vm => hostId === undefined || vm.hostId === hostId),
        by,
      )
    },
  }
}
