import { useQuery } from '@tanstack/react-query'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'

const witnessOf = ({ members }: Cluster) => members.find(({ role }) => role === 'witness')

/** The member that runs the deciding monitor of a Ceph pool on two hosts or in two zones. */
export const useCephWitness = () => useQuery({ ...queries.cluster(), select: witnessOf }).data
