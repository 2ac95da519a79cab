import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import type { Logger } from 'pino'
import { readShared } from '../../core/kinds/raw-records.ts'
import { encryptedStore } from '../../core/secrets/encrypted-store.ts'
import type { ExchangeableStore } from '../../core/store/exchangeable.ts'
import { repairCopy } from '../../core/store/replicated/repair.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import type { SqliteStore } from '../../core/store/sqlite.ts'
import type { MemberRunner } from '../../system/etcd/member.config.ts'
import { openClusterStore } from '../records/cluster.copy.ts'
import { markDisputedVms } from '../records/disputed-vms.ts'
import { encryptedForCluster } from '../records/encryption.ts'
import { keepOwnRecords } from '../records/own-store.ts'
import { type ClusterKeyring, clusterKeyring } from '../trust/cluster-keyring.ts'
import { restorePemFiles } from '../trust/key-set.ts'
import { memberKey } from './member.store.ts'
import {
  DamagedMembershipError,
  type Membership,
  type MembershipFiles,
  readMembership,
  setMembershipAside,
} from './membership.ts'

export interface LocalMemberOptions {
  files: MembershipFiles
  hostId: string
  /** Names in its certificate besides its id: where hosts share a machine, they identify each other by address. */
  addresses: readonly string[]
  store: ExchangeableStore
  hostStore: SqliteStore
  /** The member of etcd on this host. */
  voter: MemberRunner
  /** etcd is a separate unit, and continues while this service restarts. */
  votesAlone: boolean
  log: Logger
}

/** This host's membership of a cluster, if it has one. */
export interface LocalMember extends LocalMemberOptions {
  readonly current: { readonly membership: Membership; readonly store: ReplicatedStore } | undefined
  readonly keyring: ClusterKeyring
  /** Whether this host runs a member of etcd; undefined until that was checked. */
  votes: boolean | undefined
  /** Opens this host's copy of the cluster, which becomes the current one with `use`. */
  openCopy(membership: Membership): ReplicatedStore
  use(membership: Membership, store: ReplicatedStore): void
  /** After it has left. */
  forget(): void
  /** Removes the files of an attempt that was interrupted before it made this host a member. */
  discard(): Promise<void>
  /** True when changes are possible, otherwise the reason. */
  writable(): true | string
  /** Ends a member of etcd that is a process of this service; a unit continues. */
  end(): Promise<void>
  /** Called when `writable()` may have changed. */
  onWritable(listener: () => void): void
  /** Whether this host continues alone because its membership file could not be read. */
  isCutOff(): boolean
}

/** Opens the store of the cluster when this host is a member. Needs neither the network nor quorum. */
export async function openLocalMember(options: LocalMemberOptions): Promise<LocalMember> {
  const { files, hostId, store, voter, log } = options
  const keyring = clusterKeyring(files)
  const listeners = new Set<() => void>()
  let current: LocalMember['current']
  const notify = () => {
    for (const listener of listeners) listener()
  }
  const openCopy = (membership: Membership) => {
    // Joining removes the files of an earlier attempt itself.
    const isOwn = (key: string) => current?.store === copy && key === memberKey(hostId)
    const stored = openClusterStore(files, membership, { hostId, log, onWritable: notify, isOwn })
    const copy: ReplicatedStore = encryptedStore(stored, keyring)
    return copy
  }

  const readOwn = async () => {
    try {
      return await readMembership(files)
    } catch (error) {
      // Memory or file handles may be exhausted for a moment: the next start of the service reads it again.
      if (!(error instanceof DamagedMembershipError)) throw error
      log.error({ err: error }, 'the file of the membership is damaged: this host continues alone')
      await markDisputedVms(options)
      await setMembershipAside(files)
      await voter.stop()
      return undefined
    }
  }
  const membership = await readOwn()
  if (membership !== undefined) {
    await restorePemFiles(files).catch(error => log.error({ err: error }, 'the cluster keys cannot be written'))
    // A host that has left a cluster before has higher revisions than its cluster, and watches would wait for those.
    const known = async () =>
      await encryptedForCluster({ ...(await readShared(options.hostStore)), revision: 0 }, keyring)
    if (await repairCopy(files.copy(membership.generation), known))
      log.error('the copy of the cluster was damaged or missing, and is recreated')
    const copy = openCopy(membership)
    // Before any information arrives from the others, which may have removed this host.
    await keepOwnRecords(options, copy).catch(error =>
      log.warn({ err: error }, 'own records cannot be copied to the local store'),
    )
    await store.exchange(async () => copy)
    current = { membership, store: copy }
  }
  return {
    ...options,
    keyring,
    votes: undefined,
    get current() {
      return current
    },
    openCopy,
    use(next, copy) {
      current = { membership: next, store: copy }
      notify()
    },
    forget() {
      current = undefined
      notify()
    },
    async discard() {
      if (current !== undefined) throw new Error('this host is a member')
      await voter.stop()
      await voter.erase()
      for (const directory of [files.directory, files.damaged]) await rm(directory, { recursive: true, force: true })
      keyring.reload()
    },
    end: async () => {
      if (!options.votesAlone) await voter.stop()
    },
    writable: () => current?.store.writable() ?? true,
    onWritable: listener => void listeners.add(listener),
    isCutOff: () => current === undefined && existsSync(files.damaged),
  }
}
