import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { reassigning } from '../../core/kinds/kind-store.ts'
import { type FollowOptions, openRecords } from '../../core/kinds/record-store.ts'
import { type Step, transact } from '../../core/kinds/transaction.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { Store } from '../../core/store/store.ts'
import { incomingRecord, migrationRecord, snapshotStateRecord } from '../../model/vms/migration.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { snapshotKind } from '../snapshots/snapshot.kind.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { decode, encode } from './compatibility.ts'
import { afterAdoption, hostStateOf, type Migration } from './migration.plan.ts'
import { volumesOf, withCopiedFiles } from './migration.rules.ts'

export type Recorded<M extends Migration = Migration> = M & { revision: number }

const KINDS = { vms: vmKind, volumes: volumeKind, snapshots: snapshotKind }

/** From the store itself: the lists in memory follow it with a delay. Undefined when there is no such record. */
export async function ownerOf(store: Store, kind: keyof typeof KINDS, id: string) {
  const header = await readKind<unknown, 'owner'>(store, KINDS[kind]).header(id)
  return header?.hostId === undefined ? undefined : { hostId: header.hostId, revision: header.revision }
}

/** The firmware states of a migrating VM's snapshots. */
export const snapshotStateStore = ({ store }: Pick<Core, 'store'>) => openRecords(store, snapshotStateRecord)

export interface Handover {
  vm: StoredVm
  /** Replaces that of the VM. */
  config?: StoredVm['config'] | undefined
  snapshots: readonly StoredSnapshot[]
  /** Names the new owner. */
  next: Migration
  /** Of the migration's record; 0 without one. Once that was changed, a delayed handover has no effect. */
  revision: number
  /** Volumes that are replaced by their copies on the target host. */
  copies?: Readonly<Record<string, SentVolume>>
  conditions?: readonly Step[]
}

/** The migrations of the cluster, by VM. */
export function migrationStore({ store }: Pick<Core, 'store'>) {
  const records = openRecords(store, migrationRecord)
  const attachments = snapshotStateStore({ store })
  const deletingAttachments = (migration: Migration | undefined) =>
    (hostStateOf(migration)?.snapshots ?? []).map(id => attachments.deleting(id))

  const get = async (vmId: string): Promise<Recorded | undefined> => {
    const record = await records.get(vmId)
    return record && { ...decode(record.value), revision: record.revision }
  }

  return {
    get,
    vmIds: () => records.ids(),
    /** Reports the existing records, and then each change. */
    follow: (changed: (vmId: string, exists: boolean) => void, options: FollowOptions) =>
      records.follow((vmId, record) => changed(vmId, record !== undefined), options),

    /** Resolves when this host's copy has everything that the cluster has committed so far. Throws without quorum. */
    async catchUp(vmId: string): Promise<void> {
      // Whether the condition holds does not matter: it makes etcd consult the quorum.
      await transact(store, [records.unchanged(vmId, 0)])
    },

    /** Resolves with the revision. */
    async put(vmId: string, migration: Migration): Promise<number> {
      const revision = await records.put(vmId, encode(migration))
      if (revision === undefined) throw new Error('a commit without conditions was refused')
      return revision
    },

    /** One commit, so that the VM, its volumes and its snapshots belong to one host at any moment. */
    async handOver({
      vm,
      snapshots,
      next,
      revision,
      copies = {},
      conditions = [],
      ...change
    }: Handover): Promise<void> {
      const steps = [records.putting(vm.id, encode(next), revision), ...conditions]
      const attached = vm.config.disks.map(disk => disk.volumeId)
      const copyOf = (id: string) => copies[id] && parseStored(volumeKind.config, copies[id])
      const parts = [
        { kind: 'vms', id: vm.id, config: change.config } as const,
        ...snapshots.map(each => ({ kind: 'snapshots', id: each.id, config: withCopiedFiles(each, copies) }) as const),
        ...volumesOf(vm, snapshots).map(id => ({ kind: 'volumes', id, config: copyOf(id) }) as const),
      ]
      for (const { kind, id, config } of parts) {
        const owner = await ownerOf(store, kind, id)
        // Versions that do not know snapshots delete volumes that are part of one.
        if (owner === undefined && kind !== 'vms' && !attached.includes(id)) continue
        if (owner === undefined) throw new ApiError('illegal_state', 'The VM or one of its disks no longer exists.')
        steps.push(
          reassigning<unknown>(store, KINDS[kind], id, { hostId: next.hostId, config, ifRevision: owner.revision }),
        )
      }
      if ((await transact(store, steps)) !== undefined) return
      throw new ApiError('illegal_state', 'The VM or one of its disks was changed in the meantime. Try again.')
    },

    /** Records that the owner has the VM and its host state. False when the record was changed since it was read. */
    async adopted(vmId: string, migration: Recorded): Promise<boolean> {
      const [next, { revision }] = [afterAdoption(migration), migration]
      const step = next ? records.putting(vmId, encode(next), revision) : records.deleting(vmId, revision)
      return (await transact(store, [step, ...deletingAttachments(migration)])) !== undefined
    },

    async delete(vmId: string): Promise<void> {
      await transact(store, [records.deleting(vmId), ...deletingAttachments(await get(vmId))])
    },
  }
}

/** Marks a VM in this host's hypervisor as the copy of a live migration, from before it exists. */
export function incomingStore(core: Pick<Core, 'hostStore' | 'hostId' | 'owns'>) {
  const records = openRecords(core.hostStore, incomingRecord)
  return {
    /** The id of the source host. */
    async sourceOf(vmId: string): Promise<string | undefined> {
      const incoming = (await records.get(vmId))?.value
      return incoming && core.owns(incoming) ? incoming.from : undefined
    },
    vmIds: () => records.ids(),
    put: (vmId: string, sourceId: string) => records.put(vmId, { hostId: core.hostId, from: sourceId }),
    delete: (vmId: string) => records.delete(vmId),
  }
}
