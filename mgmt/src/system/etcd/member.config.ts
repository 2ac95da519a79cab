import type { TlsFiles } from './client.ts'
import type { Member } from './members.ts'

/** Where members listen. Both ports require a certificate of the cluster. */
export const CLIENT_PORT = 2379
export const PEER_PORT = 2380

const MIB = 1024 * 1024
/** etcd's own default. Thousands of records need some dozen MiB. */
export const LIMIT_BYTES = 2048 * MIB
/** Revisions that etcd keeps for hosts that were offline; a host that was offline longer copies everything again. */
const KEEP_REVISIONS = 10_000

export interface Peer {
  hostId: string
  /** The URL for the other members. It names the host, not its address: see `hostsFile`. */
  peerUrl: string
}

/** The settings of a member. All except the host id only have an effect while it has no data. */
export interface MemberSettings {
  hostId: string
  /** Changes with every new cluster, also with one that continues another, so that their members never mix. */
  token: string
  /** The initial members of the cluster; for one that is added, the current ones and itself. */
  peers: readonly Peer[]
  /** Whether it is added to an existing cluster. */
  joins: boolean
  /** Its entry in the cluster's list of members, if that was read. */
  listed?: Pick<Member, 'id' | 'isLearner'>
}

/** The paths and addresses of a member. */
export interface MemberPlace {
  dataDir: string
  listen: { client: string; peer: string }
  /** Absent only in tests. */
  tls?: TlsFiles | undefined
  /** Size of its file at which the cluster accepts no changes. */
  limitBytes?: number
  /** Does not wait for the disk, and loses data when the machine fails: for development and tests. */
  isVolatile?: boolean
}

/** Current addresses of hosts, by their ids. */
export type Addresses = Readonly<Record<string, string>>

/** A member of etcd on this host. */
export interface MemberRunner {
  /** Starts it; does nothing when it is running. Data of a member that was removed in the meantime are deleted first. */
  start(settings: MemberSettings, addresses: Addresses): Promise<void>
  /** Updates the addresses of the others for a running member, which reads them when it connects. */
  setAddresses(addresses: Addresses): Promise<void>
  /**
   * etcd refuses new clients for eight seconds while it waits for watches to end. `immediately` skips that, at the cost
   * of an election if it leads. What it has acknowledged is on the disk.
   */
  stop(how?: { immediately: boolean }): Promise<void>
  /** Whether it has data. The data of a removed member is deleted. */
  hasData(): boolean
  /** Deletes the data of a stopped member. */
  erase(): Promise<void>
}

export const peerOf = (hostId: string): Peer => ({ hostId, peerUrl: `https://${hostId}:${PEER_PORT}` })

/**
 * `/etc/hosts` of the member: the current addresses of the others. etcd knows its members by name, so a host can change
 * its address without a change of the membership, which needs quorum.
 */
export const hostsFile = (addresses: Addresses): string =>
  [
    '127.0.0.1 localhost',
    '::1 localhost',
    ...Object.entries(addresses).map(([id, address]) => `${address} ${id}`),
    '',
  ].join('\n')

/** etcd's configuration file. It is YAML, and so can be JSON. */
export function memberConfig(settings: MemberSettings, place: MemberPlace): string {
  const { hostId, peers, joins } = settings
  const { listen, tls, limitBytes = LIMIT_BYTES } = place
  const own = peers.find(peer => peer.hostId === hostId)
  if (own === undefined) throw new Error(`${hostId} is not among the members`)
  const security = tls && {
    'cert-file': tls.cert,
    'key-file': tls.key,
    'trusted-ca-file': tls.ca,
    'client-cert-auth': true,
  }
  return `${JSON.stringify(
    {
      name: hostId,
      'data-dir': place.dataDir,
      'listen-client-urls': listen.client,
      'listen-peer-urls': listen.peer,
      'advertise-client-urls': listen.client,
      'initial-advertise-peer-urls': own.peerUrl,
      'initial-cluster': peers.map(peer => `${peer.hostId}=${peer.peerUrl}`).join(','),
      'initial-cluster-state': joins ? 'existing' : 'new',
      'initial-cluster-token': settings.token,
      // Commits of many records, and the largest settings: an answer file with all of its files.
      'max-txn-ops': 1024,
      'max-request-bytes': 24 * MIB,
      'quota-backend-bytes': limitBytes,
      'auto-compaction-mode': 'revision',
      'auto-compaction-retention': `${KEEP_REVISIONS}`,
      // Fewer heartbeats than by default cost less while nothing happens; a new leader is elected after 2 to 3 s.
      'heartbeat-interval': 250,
      'election-timeout': 1500,
      // etcd counts its log in entries of any size: the first number is on the disk, and both together are in memory.
      'snapshot-count': 500,
      'experimental-snapshot-catch-up-entries': 1_000,
      'log-level': 'warn',
      ...(place.isVolatile && { 'unsafe-no-fsync': true }),
      ...(security && {
        'client-transport-security': security,
        // The certificate names the host, which may connect from any of its addresses.
        'peer-transport-security': { ...security, 'skip-client-san-verification': true },
        // etcd 3.5 ignores that key, and only reads the name of its own field.
        PeerTLSInfo: { SkipClientSANVerify: true },
      }),
    },
    undefined,
    2,
  )}\n`
}
