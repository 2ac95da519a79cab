import { useQuery } from '@tanstack/react-query'
import type { Vm, VmDiagnosis } from '../../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import { vmDiagnosis } from '../../../api/monitoring-queries.ts'

/** Undefined for a VM that is not running, and while its host gives none: an old diagnosis would mislead. */
export function useDiagnosis({ id, state }: Vm): VmDiagnosis | undefined {
  // It names the VM's neighbours.
  const enabled = useMayEverywhere('vms:read') && state.power === 'running'
  const { data, isError } = useQuery({ ...vmDiagnosis(id), enabled })
  return enabled && !isError && data?.status !== 'off' ? data : undefined
}
