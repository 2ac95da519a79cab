import { CLIENT_PORT, PEER_PORT } from '../system/etcd/member.config.ts'

/** TCP ports on which the hosts of a cluster reach each other. Only members may connect. */
export interface ClusterPorts {
  /** The API for other members, with mutual TLS. */
  readonly api: number
  /** etcd, for its clients and for its members. */
  readonly store: number
  readonly storePeers: number
  /** serf; UDP too. */
  readonly gossip: number
}

/** Other ports are only used where several hosts share a machine: in the simulator and in tests. */
export const CLUSTER_PORTS: ClusterPorts = { api: 2381, store: CLIENT_PORT, storePeers: PEER_PORT, gossip: 7946 }
