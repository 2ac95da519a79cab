import type { NeighbourPort } from '../../cluster/cluster.port.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Store } from '../../core/store/store.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ExtensionPort } from '../../host/extensions/extension.port.ts'
import type { Holder } from '../claims/claim.rules.ts'
import type { PoolOnDisks } from '../disks/disk.rules.ts'
import { createDirPool } from '../driver/pool.driver.dir.ts'
import { clusterKeysIn } from '../encryption/cluster-keys.store.ts'
import type { Encryption, PoolKeys } from '../encryption/encrypted-disks.ts'
import { withEncryption } from '../encryption/pool.type.encrypted.ts'
import type { PoolFence, RegistrationPort } from '../fencing/fence.port.ts'
import type { Mirroring } from '../mirrors/mirrored-disks.ts'
import { withMirror } from '../mirrors/pool.type.mirrored.ts'
import type { PoolPeers } from '../pools/pool.peers.ts'
import type { OpenPool, PoolDriver, Space, VolumeDriver } from '../storage.driver.ts'
import type { StoredPool } from '../storage.store.ts'
import type { CephCluster, CephDiskRemoval, CephHostRemoval, CephRepair } from './ceph/cluster.schema.ts'
import { cephType } from './ceph/pool.type.ceph.ts'
import { createDiskType } from './disk/pool.type.disk.ts'
import type { OtherVolumes } from './lvm-thin/lvm-thin.others.ts'
import { lvmThinType } from './lvm-thin/pool.type.lvm.ts'
import { nfsPoolType } from './nfs/pool.type.nfs.ts'
import { sharedDiskType } from './shared-disk/pool.type.lvm.ts'
import type { PoolSource } from './source.schema.ts'

export type PoolRef = Pick<StoredPool, 'id' | 'name'> & Partial<Pick<StoredPool, 'hostId' | 'phase'>>
interface PoolSecret {
  /** The key of a Ceph user, which its type stores, or the passphrase of an encrypted pool, which is never stored. */
  secret?: string | undefined
  unlockAutomatically?: boolean | undefined
}
export type PoolTask = Pick<TaskContext, 'signal' | 'progress' | 'log'> &
  PoolSecret & {
    /** Mirrors or unlocked devices, which are used in place of the disks. */
    devices?: readonly string[]
  }

interface PoolMirrors<Source> {
  /** Throws the reason when a disk cannot replace a lost one. */
  checkReplacement(disk: string, others: readonly PoolOnDisks[]): Promise<void>
  /** Starts the rebuild, and returns the new source of the pool. */
  replace(disk: string): Promise<Source>
  /** Starts the mirrors that have only an outdated disk. */
  useOutdated(): Promise<void>
}

/** Creates and connects pools of one type, in `types/<type>/`. The driver that it opens handles their content. */
export interface PoolType<Source> {
  /** All hosts of a cluster use such a pool. */
  readonly shared: boolean
  /**
   * Throws an `ApiError` with the reason, before anything is written: a disk in use, a missing export. `others` are the
   * pools of other hosts, whose disks this one may see too.
   */
  check(source: Source, use: { signal: AbortSignal; others: readonly PoolOnDisks[] } & PoolSecret): Promise<void>
  /**
   * Throws `in_use` when another installation uses the same storage, or may do so: volumes without a record here can be
   * its own. Every shared pool type implements this.
   */
  requireOwn?(pool: PoolRef, source: Source, use: { signal: AbortSignal }): Promise<void>
  /** Creates the pool; `detach` and `destroy` undo it when it fails or is interrupted. */
  create(pool: PoolRef, source: Source, task: PoolTask): Promise<void>
  /** The source to store afterwards; by default, the one that it was created with. */
  sourceAfterCreation?(source: Source): Source
  /**
   * Accepts another address of the same storage, with a new `secret` where there is one. Throws `illegal_state` when
   * another pool is there, before anything is stored.
   */
  changeAddress?(
    pool: PoolRef,
    change: { current: Source; wanted: Source },
    use: { signal: AbortSignal; secret?: string | undefined },
  ): Promise<void>
  /**
   * Whether this host is connected at the current address of the storage. Without this method, connections follow
   * automatically.
   */
  isCurrent?(pool: PoolRef, source: Source): Promise<boolean>
  /** Connects the pool to this host: mounts, activates. Called at every start and while it is offline; idempotent. */
  attach(pool: PoolRef, source: Source, use: { signal: AbortSignal }): Promise<void>
  /** Does nothing when it is not attached. */
  detach(pool: PoolRef, source: Source): Promise<void>
  /** Deletes what `create` created, as far as that got. On storage that others use too, only the pool's own data. */
  destroy(pool: PoolRef, source: Source, task: PoolTask): Promise<void>
  /** The last step of a removal, even when the data is kept: locks its disks. */
  forget?(pool: PoolRef, source: Source): Promise<void>
  /** Undefined for a pool that is not encrypted. */
  keys?(pool: PoolRef, source: Source): PoolKeys | undefined
  /** Undefined for a pool that is not mirrored. */
  mirrors?(pool: PoolRef, source: Source): PoolMirrors<Source> | undefined
  /** Adds more disks of its host to a pool, by their ids; returns its new source. Idempotent. */
  addDisks?(pool: PoolRef, source: Source, disks: readonly string[], task: PoolTask): Promise<Source>
  /** Keeps failed hosts from writing to it. */
  fence?(pool: PoolRef, source: Source): PoolFence
  /** Unmanaged volumes in its storage. */
  others?(pool: PoolRef, source: Source): OtherVolumes
  /** The state of the cluster that was created for it. */
  cluster?(pool: PoolRef, source: Source): Promise<CephCluster>
  /** Why the other hosts need this one for the pool, with what to do; undefined when they do not. */
  whyNeeded?(pool: PoolRef, source: Source): Promise<string | undefined>
  /** Starts or ends a planned downtime of this host's disks. Does nothing when it has none in the pool. */
  setPlannedDowntime?(pool: PoolRef, isAbsent: boolean): Promise<void>
  /** Completes on this host what was started on another; called regularly. */
  reconcile?(): Promise<void>
  /** Reacts to the loss of one side of a pool. Called every few seconds, for as long as it resolves with true. */
  watch?(poolId: string): Promise<boolean>
  /** Ends a stall of this host's disks that Ceph would not end; called regularly, also during changes of the pool. */
  restartPeering?(): Promise<void>
  /** Increases the number of copies, which are created in the background. Returns the new source of the pool. */
  raiseCopies?(pool: PoolRef, source: Source, copies: number): Promise<Source>
  /** Moves its hosts to a host network, or to the management network. `save` stores that in its source. */
  changeNetwork?(pool: PoolRef, network: string | null, save: () => Promise<void>, task: PoolTask): Promise<void>
  /** Repairs damaged copies and monitors, and ends the wait for lost data. */
  repair?(pool: PoolRef, request: CephRepair, task: PoolTask): Promise<void>
  /** Removes a disk by its number, when all data is safe without it. Returns the new source of the pool. */
  removeDisk?(pool: PoolRef, source: Source, request: CephDiskRemoval, task: PoolTask): Promise<Source>
  /** The same for all disks of this host, which then leaves the Ceph cluster. */
  removeHost?(pool: PoolRef, source: Source, hostId: string, task: PoolTask): Promise<Source>
  /** Throws when a host of the cluster was not confirmed as lost, or responds. */
  checkLostHost?(request: CephHostRemoval): Promise<void>
  /** Removes a host that does not respond, with its disks. Returns the new source of the pool. */
  removeLostHost?(pool: PoolRef, source: Source, request: CephHostRemoval, task: PoolTask): Promise<Source>
  /** The disks and partitions that it uses now, by their names in /dev, where its source does not name them. */
  disks?(source: Source, pool: Pick<PoolRef, 'id'>): Promise<string[]>
  /**
   * Never takes longer than a few seconds, whatever hangs: it uses a child process. Throws `unavailable` with the
   * reason.
   */
  space(pool: PoolRef, source: Source): Promise<Space>
  /** Uses the new space of disks that were enlarged. Called after `space`, so it must be cheap when there is none. */
  grow?(pool: PoolRef, source: Source): Promise<void>
  /** Does not access the storage yet. */
  open(pool: PoolRef, source: Source): VolumeDriver | PoolDriver
}

/** The types that users can create. The host's own pool on the system disk is not among them: it always exists. */
export type PoolTypes = { [Type in PoolSource['type']]?: PoolType<Extract<PoolSource, { type: Type }>> }

/** The parts of the host that types of pools use. */
export interface PoolTypeOptions extends Partial<RegistrationPort & NeighbourPort>, Pick<Core, 'roles'> {
  hostId: string
  store: Store
  log: Pick<Core['log'], 'warn'>
  extensions(): Pick<ExtensionPort, 'status' | 'activate' | 'deactivate'>
  addresses(): readonly string[]
  peers: PoolPeers
  /** Increases each time the cluster is recovered from a loss of quorum. */
  generation?(): number | undefined
  self?(): Holder
}

/** One line per type, as in `types/types.sim.ts`. */
export const realPoolTypes = ({
  encryption,
  mirroring,
  ...options
}: PoolTypeOptions & Pick<Core, 'workers'> & { encryption: Encryption; mirroring: Mirroring }): PoolTypes => ({
  ceph: cephType(options),
  disk: withMirror(withEncryption(createDiskType(options), encryption), mirroring),
  'lvm-thin': withMirror(withEncryption(lvmThinType(options.hostId, options.hostsAround), encryption), mirroring),
  nfs: nfsPoolType(options),
  'shared-disk': withEncryption(sharedDiskType(options), { ...encryption, keys: clusterKeysIn(options.store) }),
})

/** Opens the host's own pool; `poolDir` is its file system. */
export function openRealPool(poolDir: string, log: PoolTypeOptions['log']): OpenPool {
  return () => createDirPool({ root: poolDir, requireMount: true, log })
}
