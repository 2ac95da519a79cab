import { isDeepStrictEqual } from 'node:util'
import { type CachedRecords, cachedRecords } from '../../core/kinds/cached-records.ts'
import type { StoredRecord } from '../../core/kinds/declarations.ts'
import { openKind, type RecordKeeper } from '../../core/kinds/kind-store.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { type SnapshotConfig, snapshotKind } from './snapshot.kind.ts'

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
  const intern = (config: SnapshotConfig) => {
    const known = settings.get(config.vmId)
    if (known !== undefined && isDeepStrictEqual(known, config.vm)) return { ...config, vm: known }
    settings.set(config.vmId, config.vm)
    return config
  }
  /** A snapshot passes to the entry of its VM in the recycle bin, and back. */
  const indexed = new Map<string, string>()
  const forget = ({ id }: StoredSnapshot) => {
    const vmId = indexed.get(id) ?? ''
    indexed.delete(id)
    const ids = byVm.get(vmId)
    ids?.delete(id)
    if (ids?.size !== 0) return
    byVm.delete(vmId)
    settings.delete(vmId)
  }
  const records = cachedRecords(core, snapshotKind, openKind(core, snapshotKind, { intern }), {
    onKeep(snapshot) {
      const {
        id,
        config: { vmId },
      } = snapshot
      if (indexed.get(id) === vmId) return
      forget(snapshot)
      indexed.set(id, vmId)
      byVm.set(vmId, (byVm.get(vmId) ?? new Set()).add(id))
    },
    onForget: forget,
  })
  return {
    ...records,
    ofVm: vmId => [...(byVm.get(vmId) ?? [])].sort().flatMap(id => records.find(id) ?? []),
  }
}
