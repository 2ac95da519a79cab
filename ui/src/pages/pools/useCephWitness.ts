import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import type { Cluster } from '../../api/types.ts'

const witnessOf = ({ level, members }: Cluster) =>
  level.current < 3 ? undefined : members.find(({ role }) => role === 'witness')

/** The member that runs the deciding monitor of a Ceph pool on two hosts or in two zones. */
export const useCephWitness = () => useQuery({ ...queries.cluster(), select: witnessOf }).data
