import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { follow } from '../../core/store/follow.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Condition, Operation, Store } from '../../core/store/store.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { StoredVm } from '../vm.store.ts'
import {
  decode,
  encode,
  INCOMING,
  Incoming,
  MIGRATIONS,
  SNAPSHOT_STATES,
  SnapshotState,
  StoredMigration,
} from './compatibility.ts'
import { afterAdoption, hostStateOf, type Migration } from './migration.plan.ts'
import { volumesOf } from './migration.rules.ts'

export type Recorded<M extends Migration = Migration> = M & { revision: number }

/** A handover changes the owner of records, and keeps everything else in them, known or not. */
const Owned = z.looseObject({ hostId: z.string(), config: z.looseObject({}) })

/** From the store itself: the lists in memory follow it with a delay. Undefined when there is no such record. */
export async function ownerOf(store: Store, kind: 'vms' | 'volumes' | 'snapshots', id: string) {
  const entry = await store.get(recordKey(kind, id))
  return entry && { hostId: Owned.parse(entry.value).hostId, revision: entry.revision }
}

export const migrationKey = (vmId: string) => `${MIGRATIONS}${vmId}`
export const snapshotStateKey = (snapshotId: string) => `${SNAPSHOT_STATES}${snapshotId}`

export const putMigration = (vmId: string, migration: Migration): Operation => ({
  op: 'put',
  key: migrationKey(vmId),
  value: StoredMigration.parse(encode(migration)),
})

const deleteAttachments = (migration: Migration | undefined): Operation[] =>
  (hostStateOf(migration)?.snapshots ?? []).map(id => ({ op: 'delete', key: snapshotStateKey(id) }))

export interface Handover {
  vm: StoredVm
  snapshots: readonly StoredSnapshot[]
  /** Names the new owner. */
  next: Migration
  /** Of the migration's record; 0 without one. Once that was changed, a delayed handover has no effect. */
  revision: number
  /** Volumes that are replaced by their copies on the target host. */
  copies?: Readonly<Record<string, SentVolume>>
  conditions?: readonly Condition[]
}

/** The migrations of the cluster, by VM. */
export function migrationStore({ store }: Pick<Core, 'store'>) {
  const get = async (vmId: string): Promise<Recorded | undefined> => {
    const entry = await store.get(migrationKey(vmId))
    return entry && { ...decode(parseStored(StoredMigration, entry.value)), revision: entry.revision }
  }

  return {
    get,
    vmIds: async () => (await store.list(MIGRATIONS)).entries.map(({ key }) => key.slice(MIGRATIONS.length)),
    /** Reports the existing records, and then each change. */
    follow: (changed: (vmId: string, exists: boolean) => void, options: { signal: AbortSignal; log: Core['log'] }) =>
      follow(store, MIGRATIONS, (key, value) => changed(key.slice(MIGRATIONS.length), value !== undefined), options),

    /** Resolves with the revision. */
    async put(vmId: string, migration: Migration): Promise<number> {
      const result = await store.commit([putMigration(vmId, migration)])
      if (!result.ok) throw new Error('a commit without conditions was refused')
      return result.revision
    },

    /** One commit, so that the VM, its volumes and its snapshots belong to one host at any moment. */
    async handOver({ vm, snapshots, next, revision, copies = {}, conditions: more = [] }: Handover): Promise<void> {
      const operations = [putMigration(vm.id, next)]
      const conditions: Condition[] = [{ key: migrationKey(vm.id), revision }, ...more]
      const attached = vm.config.disks.map(disk => disk.volumeId)
      const parts = [
        { kind: 'vms', id: vm.id } as const,
        ...snapshots.map(({ id }) => ({ kind: 'snapshots', id }) as const),
        ...volumesOf(vm, snapshots).map(id => ({ kind: 'volumes', id }) as const),
      ]
      for (const { kind, id } of parts) {
        const key = recordKey(kind, id)
        const entry = await store.get(key)
        // Versions that do not know snapshots delete volumes that are part of one.
        if (entry === undefined && kind !== 'vms' && !attached.includes(id)) continue
        if (entry === undefined) throw new ApiError('illegal_state', 'The VM or one of its disks no longer exists.')
        const record = Owned.parse(entry.value)
        const copy = kind === 'volumes' ? copies[id] : undefined
        // The copy is thin unless it says otherwise.
        const { provisioning: _, ...thin } = record.config
        const config = copy === undefined ? record.config : { ...thin, ...copy }
        operations.push({ op: 'put', key, value: { ...record, config, hostId: next.hostId } })
        conditions.push({ key, revision: entry.revision })
      }
      if ((await store.commit(operations, conditions)).ok) return
      throw new ApiError('illegal_state', 'The VM or one of its disks was changed in the meantime. Try again.')
    },

    /** Records that the owner has the VM and its host state. False when the record was changed since it was read. */
    async adopted(vmId: string, migration: Recorded): Promise<boolean> {
      const key = migrationKey(vmId)
      const next = afterAdoption(migration)
      const operation: Operation = next ? putMigration(vmId, next) : { op: 'delete', key }
      const { revision } = migration
      return (await store.commit([operation, ...deleteAttachments(migration)], [{ key, revision }])).ok
    },

    async delete(vmId: string): Promise<void> {
      await store.commit([{ op: 'delete', key: migrationKey(vmId) }, ...deleteAttachments(await get(vmId))])
    },
  }
}

/** The firmware states of a migrating VM's snapshots, by snapshot. */
export const snapshotStateStore = ({ store }: Pick<Core, 'store'>) => ({
  async get(snapshotId: string): Promise<SnapshotState | undefined> {
    const entry = await store.get(snapshotStateKey(snapshotId))
    return entry && parseStored(SnapshotState, entry.value)
  },
  list: async () =>
    (await store.list(SNAPSHOT_STATES)).entries.map(({ key, value, revision }) => ({
      snapshotId: key.slice(SNAPSHOT_STATES.length),
      vmId: parseStored(SnapshotState, value).vmId,
      revision,
    })),
  async put(snapshotId: string, value: SnapshotState): Promise<void> {
    await store.commit([{ op: 'put', key: snapshotStateKey(snapshotId), value }])
  },
  /** Does nothing when it was written again since `revision`. */
  async delete(snapshotId: string, revision: number): Promise<void> {
    const key = snapshotStateKey(snapshotId)
    await store.commit([{ op: 'delete', key }], [{ key, revision }])
  },
})

/** Marks a VM in this host's hypervisor as the copy of a live migration, from before it exists. */
export const incomingStore = (core: Pick<Core, 'hostStore' | 'hostId' | 'owns'>) => ({
  /** The id of the source host. */
  async sourceOf(vmId: string): Promise<string | undefined> {
    const entry = await core.hostStore.get(`${INCOMING}${vmId}`)
    const incoming = entry && parseStored(Incoming, entry.value)
    return incoming && core.owns(incoming) ? incoming.from : undefined
  },
  vmIds: async () => (await core.hostStore.list(INCOMING)).entries.map(({ key }) => key.slice(INCOMING.length)),
  async put(vmId: string, sourceId: string): Promise<void> {
    const value = Incoming.parse({ hostId: core.hostId, from: sourceId })
    await core.hostStore.commit([{ op: 'put', key: `${INCOMING}${vmId}`, value }])
  },
  async delete(vmId: string): Promise<void> {
    await core.hostStore.commit([{ op: 'delete', key: `${INCOMING}${vmId}` }])
  },
})
