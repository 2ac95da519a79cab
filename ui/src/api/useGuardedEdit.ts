import { useState } from 'react'
import { getTagged } from './client.ts'
import { guardedChange, type Resource } from './guarded-change.ts'

type Collection =
  | 'alert-rules'
  | 'backup-jobs'
  | 'backup-targets'
  | 'cluster/placement-rules'
  | 'import-waves'
  | 'notification-channels'
  | 'recovery-plans'
  | 'nvme-subsystems'
  | 'replications'
  | 'silences'
  | 'sites'
  | 'standby-vms'

/** `guardedChange` for a form, which shows the resource as it was when the form opened. */
export function useGuardedEdit(collection: Collection, resource: (Resource & { id: string }) | undefined) {
  const [seen] = useState(resource)
  return <Result>(wanted: object, send: (ifMatch: string) => Promise<Result>): Promise<Result> => {
    if (seen === undefined) throw new Error('the form has no resource to edit')
    return guardedChange({
      seen,
      wanted,
      send,
      read: () => getTagged(`/${collection}/{id}`, { params: { id: seen.id } }),
    })
  }
}
