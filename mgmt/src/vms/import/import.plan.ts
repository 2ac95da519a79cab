import { ApiError } from '../../core/api/errors.ts'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { parseOvf } from '../ovf/ovf.rules.ts'
import { parseQemuServer } from '../proxmox/qemu-server.rules.ts'
import { parseVmx } from '../vmx/vmx.rules.ts'
import type { ImportChoices } from './import.schema.ts'
import { type ImportPlan, planSource } from './plan.rules.ts'
import type { SourceVm } from './source.rules.ts'

function read({ format, text }: VmDescriptor, deploymentOption: string | undefined): SourceVm {
  if (format === 'ovf') return parseOvf(text, deploymentOption)
  if (deploymentOption === undefined) return format === 'vmx' ? parseVmx(text) : parseQemuServer(text)
  throw new ApiError('invalid_request', 'Only an OVF has deployment options.', {
    details: { field: 'deploymentOption' },
  })
}

export const planImport = (descriptor: VmDescriptor, choices: ImportChoices): ImportPlan =>
  planSource(read(descriptor, choices.deploymentOption), choices, descriptor)
