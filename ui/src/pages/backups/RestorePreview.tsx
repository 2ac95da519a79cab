import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { Backup, VmRestore } from '../../../../mgmt/api-types.ts'
import { paramsOf } from '../../api/backup-queries.ts'
import { api } from '../../api/client.ts'
import { toFailure } from '../../api/errors.ts'
import { Notice } from '../../ui/Notice.tsx'
import { useSettled } from '../vms/create/useSettled.ts'

/** Each dry run is audited, so it waits for a pause in the typing. */
export const PAUSE_MS = 800
/** It accepts all that a restore can lose, so that only the restore itself asks about that. */
export const DRY_RUN = { dryRun: 'true', acceptLoss: 'backup,filter,encryption,failover,replica,data' } as const

export async function differencesOf(backup: Backup, body: VmRestore): Promise<string[]> {
  const request = { params: paramsOf(backup), query: DRY_RUN, body }
  const preview = await api('POST', '/backup-targets/{id}/backups/{backupId}/actions/restore', request)
  return 'differences' in preview ? preview.differences : []
}

export function Differences({ lines }: { lines: readonly string[] }) {
  return (
    <ul aria-label="Differences" className="list-disc pl-4 wrap-anywhere">
      {[...new Set(lines)].map(line => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  )
}

/** What the service says a restore would change, or why it would refuse. Nothing is asked without a `request`. */
export function RestorePreview({ backup, request }: { backup: Backup; request: VmRestore | null }) {
  const asked = useSettled(JSON.stringify(request), PAUSE_MS)
  const body: VmRestore | null = JSON.parse(asked)
  const { data: lines, error } = useQuery({
    queryKey: ['restore-preview', backup.id, asked],
    queryFn: () => body && differencesOf(backup, body),
    placeholderData: keepPreviousData,
    refetchOnWindowFocus: false,
    retry: false,
    gcTime: 0,
  })
  if (request === null) return null
  if (error) return <Notice tone="warn" title={toFailure(error).message} />
  if (!lines?.length) return null
  return (
    <Notice tone="info" title={body?.replaceVmId ? 'What changes' : 'What differs from the backup'}>
      <Differences lines={lines} />
    </Notice>
  )
}
