import type { Vm } from '../../../../mgmt/api-types.ts'
import { useAction } from '../../components/useAction.ts'
import { inBulk, reportBulk } from './bulk.ts'

export type BulkWork = { what: string; vms: readonly Vm[]; run: (vm: Vm) => Promise<unknown> }

/** Runs an action for several VMs, and reports which ones it failed for. */
export function useBulkAction(onDone: () => void) {
  return useAction({
    title: 'Bulk action',
    run: async ({ what, vms, run }: BulkWork) => {
      const result = await inBulk(vms, run)
      reportBulk(result, what)
      return result
    },
    refresh: [['vms'], ['tasks']],
    onSuccess: ({ isDeclined }) => isDeclined || onDone(),
  })
}
