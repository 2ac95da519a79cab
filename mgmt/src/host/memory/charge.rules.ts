import { type Size, sizeOnHost } from '../../model/resource-pools/held-size.rules.ts'
import { type Charge, type ChargedVm, chargeOf } from './budget.rules.ts'

/** A VM in a response, whose disks have their sizes. */
export interface ListedVm {
  readonly id: string
  readonly config: ChargedVm
  readonly state: { readonly heldSize?: Size | undefined }
}

export const chargeOfVm = (vm: ListedVm): Charge => chargeOf({ ...vm.config, ...sizeOnHost(vm) })

/** The charge of a VM that is about to run with `config`. The list has the sizes of its disks, and what else that omits. */
export function chargeOfPlanned(id: string | undefined, config: ChargedVm, vms: readonly ListedVm[]): Charge {
  const listed = vms.find(vm => vm.id === id)?.config
  return chargeOf({ ...listed, ...config, disks: listed?.disks })
}
