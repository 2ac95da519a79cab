import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import type { SnapshotCreate, Vm } from '../../../api/types.ts'

export const NEW_SNAPSHOT: Readonly<SnapshotCreate> = { name: '', description: '', memory: false, quiesce: false }

/** Why no snapshot of the VM can be taken now, or null. */
export const whyNoSnapshot = (vm: Vm): string | null =>
  whyNot('snapshot', vm) ?? (vm.config.disks.length === 0 ? 'It has no disk' : null)

/** A snapshot with memory resumes the guest, so its file systems need not be quiesced. */
export const requestOf = (draft: SnapshotCreate): SnapshotCreate => ({
  ...draft,
  quiesce: draft.quiesce && !draft.memory,
})
