import { randomBytes, randomUUID } from 'node:crypto'
import type { Identity } from '../../model/vms/devices.schema.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/** The generation ID tells a guest that it was copied or reverted, so that it does not reuse identifiers or keys. */
export const newGeneration = (): Pick<VmConfig, 'generationId'> => ({ generationId: randomUUID() })

/** The part of the config that identifies a new VM to its guest. */
export const newIdentity = ({ biosUuid, serialNumber }: Identity = {}): Identity & Pick<VmConfig, 'generationId'> => ({
  ...(biosUuid !== undefined && { biosUuid }),
  ...(serialNumber !== undefined && { serialNumber }),
  ...newGeneration(),
})

/** The config of a clone: its BIOS UUID is its id, and it has a serial number of its own if the original has one. */
export const withOwnIdentity = ({ biosUuid: _, serialNumber, ...config }: VmConfig): VmConfig => ({
  ...config,
  ...newIdentity({ serialNumber: serialNumber && `LQX-${randomBytes(8).toString('hex').toUpperCase()}` }),
})
