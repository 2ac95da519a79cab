import type { SnapshotCreate, Vm } from '../../../../../mgmt/api-types.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'

/** A new snapshot, named after the local time: "Snapshot 2026-03-01 14:05". */
export function newSnapshot(now = new Date()): SnapshotCreate {
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString()
  return {
    name: `Snapshot ${local.slice(0, 10)} ${local.slice(11, 16)}`,
    description: '',
    memory: false,
    quiesce: false,
  }
}

/** Why no snapshot of the VM can be taken now, or null. */
export const whyNoSnapshot = (vm: Vm): string | null =>
  whyNot('snapshot', vm) ?? (vm.config.disks.length === 0 ? 'It has no disk' : null)

/** A snapshot with memory resumes the guest, so its file systems need not be quiesced. */
export const requestOf = (draft: SnapshotCreate): SnapshotCreate => ({
  ...draft,
  quiesce: draft.quiesce && !draft.memory,
})
