import { ApiError } from '../../core/api/errors.ts'
import { setVirtualFunctions } from '../../system/machine/sriov.ts'

/** Creates virtual functions of a PCI device. */
export interface FunctionsDriver {
  /** Throws `invalid_request` when it cannot have so many, `in_use` while a VM has one of them. */
  set(hostId: string, address: string, count: number): Promise<void>
}

const REFUSALS = {
  'too-many': ['invalid_request', 'The device does not support this many virtual functions.'],
  'in-use': ['in_use', 'A VM is using one of the virtual functions. Shut it down first.'],
} as const

export const linuxFunctions: FunctionsDriver = {
  async set(_hostId, address, count) {
    const refusal = await setVirtualFunctions(address, count)
    if (refusal === undefined) return
    const [code, message] = REFUSALS[refusal]
    throw new ApiError(code, message)
  },
}
