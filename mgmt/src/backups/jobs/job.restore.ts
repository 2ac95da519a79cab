import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import { type Adapted, awaitedVms } from '../../core/restore/references.rules.ts'
import { entriesOf, readable } from '../../core/restore/report.rules.ts'
import type { Restorer, Site } from '../../core/restore/restorer.ts'
import { restoredTagProjects } from '../../model/projects/tag-projects.rules.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { BackupStore } from '../backup.store.ts'
import type { BackupJobConfig } from './job.schema.ts'
import type { JobService } from './job.service.ts'
import { selectsNothing } from './selection.rules.ts'

const SavedTarget = z.object({ id: Id, name: z.string(), state: z.object({ repositoryId: z.string() }) })

function adaptJob(config: BackupJobConfig, site: Site, targets: readonly StoredTarget[]): Adapted<BackupJobConfig> {
  const targetOf = (targetId: string | null) => {
    const former = readable(entriesOf(site.report, 'backup-targets'), SavedTarget).find(each => each.id === targetId)
    const same = targets.filter(each => each.config.repositoryId === former?.state.repositoryId)
    return { name: former?.name ?? targetId, same, writable: same.find(each => !each.config.readOnly) }
  }
  const first = targetOf(config.backupTargetId)
  const second = targetOf(config.copyBackupTargetId)
  // If only the copy has survived, the job writes there.
  const target = first.writable ?? (first.same.length === 0 ? second.writable : undefined)
  if (target === undefined) {
    const [readOnly] = [...first.same, ...second.same]
    return { obstacle: readOnly ? `The target ${readOnly.name} is read-only.` : `Add its target ${first.name} first.` }
  }
  const isOnCopy = target !== first.writable
  const copy = isOnCopy ? undefined : second.writable
  const here = (kind: string, ids: readonly string[] = []) => ids.flatMap(id => site.idOf(kind, id) ?? [])
  const reportChannelIds = here('notification-channels', config.reportChannelIds)
  const next: BackupJobConfig = {
    ...config,
    enabled: false,
    backupTargetId: target.id,
    retention: (isOnCopy && config.copyRetention) || config.retention,
    copyBackupTargetId: copy?.id ?? null,
    copyRetention: copy ? config.copyRetention : null,
    ...(config.reportChannelIds && { reportChannelIds }),
    ...restoredTagProjects(config, site),
    folderIds: here('folders', config.folderIds),
  }
  if (selectsNothing(next)) return { obstacle: 'Restore its folders first.' }
  return {
    config: next,
    notes: [
      'Disabled until you enable it.',
      isOnCopy && `It writes to ${target.name}, because ${first.name} is not here.`,
      !isOnCopy && config.copyBackupTargetId !== null && !copy && `It does not copy to ${second.name}.`,
      awaitedVms([...config.vmIds, ...config.excludedVmIds], site),
      reportChannelIds.length < (config.reportChannelIds?.length ?? 0) &&
        'Channels for its reports that are not here by then are left out.',
    ],
  }
}

/** Restores jobs disabled, on the targets that have their repositories. */
export const jobRestorer = (store: BackupStore, { resources }: JobService): Restorer => ({
  ...kindRestorer(resources),
  async plan(site) {
    const targets = await store.targets.list()
    return await kindRestorer(resources, { adapt: ({ config }) => adaptJob(config, site, targets) }).plan(site)
  },
})
