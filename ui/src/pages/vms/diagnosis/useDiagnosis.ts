import { useQuery } from '@tanstack/react-query'
import { vmDiagnosis } from '../../../api/monitoring-queries.ts'
import type { Vm, VmDiagnosis } from '../../../api/types.ts'

/** Undefined for a VM that is not running, and while its host gives none: an old diagnosis would mislead. */
export function useDiagnosis({ id, state }: Vm): VmDiagnosis | undefined {
  const enabled = state.power === 'running'
  const { data, isError } = useQuery({ ...vmDiagnosis(id), enabled })
  return enabled && !isError && data?.status !== 'off' ? data : undefined
}
