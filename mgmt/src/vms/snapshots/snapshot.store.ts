import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { Description, Id } from '../../core/api/common.schema.ts'
import { type CachedRecords, cachedRecords } from '../../core/store/cached-records.ts'
import { type RecordKeeper, recordStore, type StoredRecord } from '../../core/store/records.ts'
import { VmConfig } from '../vm.schema.ts'
import { SnapshotName } from './snapshot.schema.ts'

const DiskFile = z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) })

/** A disk that switches from one file to another. */
const Move = z.strictObject({ volumeId: Id, file: DiskFile, next: DiskFile })
export type Move = z.infer<typeof Move>

const SnapshotRecord = z.strictObject({
  vmId: Id,
  title: SnapshotName,
  description: Description,
  parentId: Id.nullable(),
  memory: z.boolean(),
  scheduled: z.boolean(),
  /** Taken for clones that are being created. The next start deletes it, unless one is based on it. */
  forClones: z.boolean().optional(),
  beforeVirtio: z.boolean().optional(),
  /** Name of the VM in the hypervisor at that time. */
  vmName: z.string().optional(),
  /** The VM's settings at that time. */
  vm: VmConfig,
  /** The files that contain its disks of that time. */
  disks: z.array(z.strictObject({ volumeId: Id, file: DiskFile })),
  /**
   * The current operation, recorded before it begins, so that the next start of the service completes it. `take`: the
   * VM switches to new files. `revert`: it returns to this snapshot. `merge`: `next` is written into `file`.
   */
  take: z.array(Move).optional(),
  revert: z.strictObject({ moves: z.array(Move), start: z.boolean() }).optional(),
  merge: Move.extend({ wasRunning: z.boolean() }).optional(),
})
export type SnapshotConfig = z.infer<typeof SnapshotRecord>
export type StoredSnapshot = StoredRecord<SnapshotConfig>

export interface SnapshotRecords extends CachedRecords<SnapshotConfig> {
  /** In the order in which they were taken. */
  ofVm(vmId: string): StoredSnapshot[]
}

export function snapshotRecords(core: RecordKeeper): SnapshotRecords {
  /** Reads the snapshots of one VM without those of all. */
  const byVm = new Map<string, Set<string>>()
  /**
   * The settings of the snapshot read last for each VM. Most snapshots have the same settings, and share them: with
   * 50,000 copies, each garbage collection would delay requests.
   */
  const settings = new Map<string, VmConfig>()
  const shared = SnapshotRecord.transform(config => {
    const known = settings.get(config.vmId)
    if (known !== undefined && isDeepStrictEqual(known, config.vm)) return { ...config, vm: known }
    settings.set(config.vmId, config.vm)
    return config
  })
  const forget = ({ id, config: { vmId } }: StoredSnapshot) => {
    const ids = byVm.get(vmId)
    ids?.delete(id)
    if (ids?.size !== 0) return
    byVm.delete(vmId)
    settings.delete(vmId)
  }
  const records = cachedRecords(core, 'snapshots', recordStore(core, 'snapshots', shared, { uniqueNames: false }), {
    onKeep: ({ id, config: { vmId } }) => byVm.set(vmId, (byVm.get(vmId) ?? new Set()).add(id)),
    onForget: forget,
  })
  return {
    ...records,
    ofVm: vmId => [...(byVm.get(vmId) ?? [])].flatMap(id => records.find(id) ?? []),
  }
}
