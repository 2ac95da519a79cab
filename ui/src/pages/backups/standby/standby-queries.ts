import { queryOptions } from '@tanstack/react-query'
import type { BackedUpVm, Backup } from '../../../../../mgmt/api-types.ts'
import { backupQueries } from '../../../api/backup-queries.ts'
import { list } from '../../../api/list-queries.ts'
import { read, readAll } from '../../../api/query.ts'

export const STANDBY_KEYS = [['standby-vms'], ['tasks']]

/** A standby begins to lag without an event. */
const INTERVAL_MS = 60_000

/** The list has the newest first. */
const newestBy = (backups: readonly Backup[], keyOf: (backup: Backup) => unknown) => [
  ...new Map(backups.toReversed().map(each => [keyOf(each), each])).values(),
]

export const standbyQueries = {
  list: () => queryOptions({ ...list('standby-vms'), refetchInterval: INTERVAL_MS }),
  /** Not below `standby-vms`, or each cycle of any replica would read it again. */
  points: (id: string) =>
    queryOptions({
      ...read(['recovery-points', id], '/standby-vms/{id}/recovery-points', { params: { id } }),
      gcTime: 0,
    }),
  /** Each VM on a target, by name, with its newest backup, and that from each installation. */
  sources: (backupTargetId: string) =>
    queryOptions({
      ...readAll(['backups', 'list', { backupTargetId }], '/backups', { query: { backupTargetId } }),
      select: backups =>
        newestBy(backups, each => each.vmId)
          .map(newest => {
            const named = backups.filter(({ vmId, installation }) => vmId === newest.vmId && installation)
            return { ...newest, choices: newestBy(named, each => each.installation?.id) }
          })
          .sort((a, b) => a.vmName.localeCompare(b.vmName)),
    }),
  /** One after another, because the host starts a process for each. */
  vmsIn: (backups: readonly Backup[]) =>
    queryOptions({
      queryKey: ['backup-details', backups.map(({ id }) => id)],
      async queryFn({ client, signal }) {
        const vms: BackedUpVm[] = []
        for (const backup of backups) {
          signal.throwIfAborted()
          vms.push((await client.ensureQueryData(backupQueries.details(backup))).vm)
        }
        return vms
      },
    }),
}
