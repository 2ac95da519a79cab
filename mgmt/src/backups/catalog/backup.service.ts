import { invalidField } from '../../core/api/invalid-field.ts'
import { type PageQuery, paginate } from '../../core/api/page.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { BackupRef, VmBackupRequest } from '../../vms/backup/backup.port.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import { failure } from '../engine/failure.rules.ts'
import { withExpiry } from '../jobs/retention.ts'
import { requireWritable } from '../targets/target.rules.ts'
import type { TargetService } from '../targets/target.service.ts'
import { within } from '../waiting.ts'
import type { Backup, VmBackUp } from './backup.schema.ts'
import type { Catalog } from './catalog.ts'
import { coverageOf } from './coverage.rules.ts'
import { thisInstallation } from './lineage.ts'
import type { VmRestore } from './restore.schema.ts'

const DESCRIBE_MS = 120_000

type Filter = Partial<Record<'vmId' | 'backupTargetId' | 'backupJobId', string | undefined>>

/** Each page compares the keys of all backups, which the catalog keeps. */
const keys = new WeakMap<Backup, string>()
const byTime = (backup: Backup) =>
  keys.getOrInsertComputed(backup, ({ time, backupTargetId, id }) => `${time} ${backupTargetId} ${id}`)

export type BackupService = ReturnType<typeof createBackupService>

/** Single backups: taking, finding and restoring them. */
export function createBackupService(context: BackupContext, targets: TargetService, catalog: Catalog) {
  const { store, ports, closing } = context

  /** `result` settles when the backup is in the catalog. */
  const take = async (
    vmId: string,
    target: StoredTarget,
    request: Omit<VmBackupRequest, 'targetId'>,
    by: Requestor,
  ) => {
    requireWritable(target)
    const { id: installation, name: installationName } = await thisInstallation(context)
    const labels = { ...request.labels, installation, installationName }
    const started = await ports.vmBackups.backUp(vmId, { ...request, labels, targetId: target.id }, by)
    const result = started.result.then(async ({ backup, untrackedChunks }) => {
      await catalog.changed(target, backup)
      const untracked = { vmName: backup.labels.name ?? vmId, at: new Date().toISOString() }
      if (untrackedChunks > 0) await store.noteStatus(target.id, { untracked })
      return backup
    })
    // What a failed backup has written is freed by the next maintenance.
    started.result.catch(() => store.noteStatus(target.id, { prunedAt: null })).catch(() => {})
    return { task: started.task, result }
  }

  const find = async (ref: BackupRef) => {
    const backup = (await catalog.of(await targets.require(ref.targetId))).find(({ id }) => id === ref.backupId)
    if (backup === undefined) throw failure('no_backup')
    return backup
  }

  const describeVm = (ref: BackupRef) =>
    within(DESCRIBE_MS, closing, ({ signal }) => ports.vmBackups.describe(ref, signal))

  /** Another installation may just have made it. */
  const findAgain = async ({ targetId, backupId }: BackupRef) => {
    const target = await targets.require(targetId)
    const isIt = ({ id }: Backup) => id === backupId
    return (await catalog.of(target)).find(isIt) ?? (await catalog.reread(target)).find(isIt)
  }

  /** Only of its own VMs does an installation know that they are gone. */
  const refuseUnknownSource = async (ref: BackupRef) => {
    const backup = await findAgain(ref)
    if (backup === undefined) throw failure('no_backup')
    if (await store.vms.has(backup.vmId)) return
    // A host that leaves the cluster takes its VMs along.
    const isOnOwnHost = async () => ports.peers.hostIds().includes((await describeVm(ref)).hostId)
    if (backup.lineage === 'own' && backup.vmCreatedAt && (await isOnOwnHost())) return
    const message = `"${backup.vmName}" may still run in another installation. Set identity to copy, or to takeover if it stays off there for good.`
    throw invalidField('identity', message)
  }

  const checkLineage = async (ref: BackupRef, { replaceVmId, identity, allowOtherInstallation }: VmRestore) => {
    if (replaceVmId === undefined) return identity ? undefined : await refuseUnknownSource(ref)
    const backup = await findAgain(ref)
    if (backup?.vmId !== replaceVmId || backup.lineage !== 'other') return
    const { name = backup.vmName } = (await store.vms.header(replaceVmId)) ?? {}
    const message = `Another installation made this backup, of its own VM with the same ID. It would overwrite "${name}".`
    const resource = { kind: 'vms', id: replaceVmId, name }
    checkLoss({ losses: [{ kind: 'data', resource, message }], accepts: allowOtherInstallation ? ['data'] : [] })
  }

  const addingBootTests = async () => {
    const results = new Map((await store.bootTests()).map(({ backupId, result }) => [backupId, result]))
    return (backup: Backup): Backup => ({ ...backup, bootTest: results.get(backup.id) })
  }

  return {
    take,
    require: find,

    async backUpNow(vmId: string, { backupTargetId, quiesce }: VmBackUp, by: Requestor) {
      const target = await targets.require(backupTargetId)
      const { task, result } = await take(vmId, target, { labels: {}, quiesce }, by)
      // The task reports a failure.
      result.finally(() => targets.measure(target)).catch(() => {})
      return task
    },

    /** With a target, it fails when that cannot be read. Only the VMs on the page are judged: that takes longest. */
    async list(
      { vmId, backupTargetId, backupJobId, ...page }: Filter & PageQuery,
      isListed: (backup: Backup) => boolean,
    ) {
      const { backups, problems } =
        backupTargetId === undefined
          ? await catalog.all()
          : { backups: await catalog.listed(await targets.require(backupTargetId)), problems: [] }
      const selected = backups.filter(
        each =>
          (vmId === undefined || each.vmId === vmId) &&
          (backupJobId === undefined || each.backupJobId === backupJobId) &&
          isListed(each),
      )
      const { items, ...rest } = paginate(selected, page, byTime, 'descending')
      const related = await catalog.ofVms(
        backups,
        items.map(each => each.vmId),
      )
      const judged = new Map((await withExpiry(context, related)).map(each => [byTime(each), each]))
      const shown = items.flatMap(each => judged.get(byTime(each)) ?? [])
      return { ...rest, items: shown.map(await addingBootTests()), problems }
    },

    async coverage({ vmId, timeZone, ...page }: Pick<Filter, 'vmId'> & PageQuery & { timeZone: string }) {
      const [{ backups, problems }, inventory] = [await catalog.all(), await store.inventory()]
      const all = new Set([...inventory.vms.map(({ id }) => id), ...backups.map(each => each.vmId)])
      const { items: ids, ...rest } = paginate(
        [...all].filter(id => (vmId ?? id) === id),
        page,
        id => id,
      )
      const onPage = new Set(ids)
      const shown = { ...inventory, vms: inventory.vms.filter(({ id }) => onPage.has(id)) }
      const [judged, jobs] = [await catalog.ofVms(backups, ids), await store.jobs.list()]
      const rows = coverageOf(judged, jobs, shown, { now: Date.now(), timeZone })
      return { ...rest, items: rows.sort((a, b) => (a.id < b.id ? -1 : 1)), problems }
    },

    async describe(ref: BackupRef) {
      const backup = (await addingBootTests())(await find(ref))
      return { ...backup, vm: await describeVm(ref) }
    },

    hostOfVm: async (vmId: string) => (await store.vms.header(vmId))?.hostId,
    async restore(ref: BackupRef, wanted: VmRestore, by: Requestor) {
      await checkLineage(ref, wanted)
      return await ports.vmBackups.restore(ref, wanted, by)
    },
    async previewRestore(ref: BackupRef, wanted: VmRestore, by: Requestor) {
      await checkLineage(ref, wanted)
      return await ports.vmBackups.previewRestore(ref, wanted, by)
    },
  }
}
