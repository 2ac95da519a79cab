import { useQuery } from '@tanstack/react-query'
import { useDeferredValue } from 'react'
import type { VmLoad } from '../../../../../mgmt/api-types.ts'
import { BAD_FROM, CAUSES } from '../../../../../mgmt/src/monitoring/insights/pressure.rules.ts'
import { slowVmLoads } from '../../../api/monitoring-queries.ts'
import type { Strain } from './tiles.ts'

const strainsOf = (loads: readonly VmLoad[]): ReadonlyMap<string, Strain> =>
  new Map(
    loads.flatMap(({ id, cause, pressure }) =>
      cause === null ? [] : [[id, { isSevere: pressure >= BAD_FROM, cause: CAUSES[cause] }] as const],
    ),
  )
const NONE = strainsOf([])

/** The slow VMs, by id. The map does not wait for them, because their hosts have to be asked. */
export const useStrains = () => useDeferredValue(useQuery({ ...slowVmLoads(), select: strainsOf }).data ?? NONE)
