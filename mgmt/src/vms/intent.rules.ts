import type { Change } from '../core/loss/judge.ts'
import type { Loss } from '../core/loss/loss.schema.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import type { VmConfig } from '../model/vms/vm.schema.ts'

/** What operations on VMs tell `checkLoss` before they start a task. */

export const withConfig = (vmId: string, config: VmConfig): Change => ({ kind: vmKind, id: vmId, record: { config } })

export const copyOfVm = (sourceId: string, copy: { config: VmConfig; projectId?: string | undefined }): Change => ({
  kind: vmKind,
  id: `copy of ${sourceId}`,
  record: { config: copy.config, projectId: copy.projectId },
  copyOf: sourceId,
})

/** `what` is the subject of a sentence, such as `The current state`. */
export const dataOfVm = ({ id, name }: { id: string; name: string }, what: string): Loss => ({
  kind: 'data',
  resource: { kind: 'vms', id, name },
  message: `${what} of "${name}" would be discarded.`,
})
