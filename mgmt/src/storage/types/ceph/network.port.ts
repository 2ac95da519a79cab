/** What host networks need to know of Ceph. */
export interface CephNetworkPort {
  /** The names of the host networks that pools use, each with a pool. */
  inUse(): Promise<{ network: string; pool: string }[]>
}
