import type { ClusterPort } from '../cluster/cluster.port.ts'
import type { Cluster, ClusterMember } from '../cluster/cluster.schema.ts'

export type Member = Pick<ClusterMember, 'id' | 'name' | 'status'>

/** As much of a cluster as networks look at. */
export const clusterOf = (members: readonly Member[] = []): Pick<ClusterPort, 'get'> => ({
  get: async () => ({ members }) as Cluster,
})
