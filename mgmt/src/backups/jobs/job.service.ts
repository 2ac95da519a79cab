import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { together } from '../../core/lib/together.ts'
import { runOnPeer } from '../../core/tasks/run-on-peer.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { channelKind } from '../../model/alerts/notification.kind.ts'
import { takesReports } from '../../model/alerts/report.rules.ts'
import { requireTagProjects } from '../../model/projects/tag-projects.rules.ts'
import type { BackupContext } from '../backup.context.ts'
import { jobKind, type StoredJob } from '../backup.kind.ts'
import { requireWritable } from '../targets/target.rules.ts'
import { type InventoryVm, jobRef, jobView, membersOf } from './job.rules.ts'
import { type RunParts, runJob } from './job.run.ts'
import type { BackupJobConfig } from './job.schema.ts'
import { checkRetention } from './retention.ts'
import { selectsNothing } from './selection.rules.ts'

const invalid = (message: string) => new ApiError('invalid_request', message)

export type JobService = ReturnType<typeof createJobService>

export function createJobService(context: BackupContext, parts: RunParts) {
  const { core, store, ports } = context

  /** Disks that the job has excluded before may have been removed since. */
  const checkExclusions = async ({ excludedDisks = [] }: BackupJobConfig, before: BackupJobConfig | undefined) => {
    for (const { vmId, id: diskId } of excludedDisks) {
      if (before?.excludedDisks?.some(each => each.vmId === vmId && each.id === diskId)) continue
      const vm = await store.vms.get(vmId)
      if (vm === undefined) throw invalidField('excludedDisks', `There is no virtual machine with the id ${vmId}.`)
      if (vm.config.disks.every(({ id }) => id !== diskId))
        throw invalidField('excludedDisks', `"${vm.name}" has no disk with the id ${diskId}.`)
    }
  }

  const checkChannels = async ({ reportChannelIds = [] }: BackupJobConfig) => {
    for (const { id, name, config } of await readKind(core.store, channelKind).list())
      if (reportChannelIds.includes(id) && !takesReports(config.type))
        throw invalidField(
          'reportChannelIds',
          `"${name}" cannot receive reports. Choose an email, chat or webhook channel.`,
        )
  }

  const stored = createResourceService(core, jobKind, {
    limit: { max: 100, advice: 'Select VMs by tag or folder to combine jobs.' },
    async check({ config }) {
      await checkChannels(config)
      const { backupTargetId, copyBackupTargetId } = config
      if (selectsNothing(config)) throw invalid('Select VMs, tags or folders, or all VMs.')
      if (copyBackupTargetId === backupTargetId) throw invalid('Choose a different target for the copies.')
      const used = (await store.targets.list()).filter(({ id }) => id === backupTargetId || id === copyBackupTargetId)
      for (const target of used) requireWritable(target)
      return requireTagProjects(core.level, config)
    },
    async view(jobs) {
      const inventory = await store.inventory()
      return jobs.map(job => jobView(job, inventory, Date.now()))
    },
  })

  /** Only requests are asked about exclusions: a restored job keeps those of VMs that are not back yet. */
  const resources: typeof stored = {
    ...stored,
    async create(body) {
      await checkExclusions(body, undefined)
      return await stored.create(body)
    },
    async update(before, body) {
      const { name = before.name, ...fields } = body
      const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
      const config = { ...before.config, ...given }
      await checkExclusions(config, before.config)
      await checkRetention(context, parts.catalog, before, { ...before, name, config })
      return await stored.update(before, body)
    },
  }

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
    /** Without the checks of a request, which a job may no longer pass. */
    includeSettings: ({ id, config, revision }: StoredJob) =>
      openKind(core, jobKind).update(id, { config: { ...config, includeSettings: true } }, revision),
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
