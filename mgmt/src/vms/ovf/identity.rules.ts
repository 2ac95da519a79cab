import { attribute, type El, find } from '../../core/lib/xml.ts'
import { BiosUuid, type Identity, SerialNumber } from '../../model/vms/devices.schema.ts'
import type { Guest } from '../import/source.rules.ts'
import { vmwareIdentity } from '../import/vmware-identity.rules.ts'
import { textAt } from './envelope.rules.ts'

/** The BIOS UUID and serial number as the guest saw them. */
export function identityOf(system: El, setting: (key: string) => string | undefined, guest: Guest): Identity {
  const systemType = textAt(system, 'VirtualHardwareSection', 'System', 'VirtualSystemType') ?? ''
  const vmware = BiosUuid.safeParse(setting('uuid') ?? setting('uuid.bios')).data
  const virtualBox =
    attribute(find(system, 'Machine', 'Hardware'), 'uuid') ?? attribute(find(system, 'Machine'), 'uuid')
  const oVirt = systemType.startsWith('ENGINE') ? attribute(system, 'id') : undefined
  const version = Number(/vmx-(\d+)/.exec(systemType)?.[1]) || undefined
  const known = vmware === undefined ? {} : vmwareIdentity(vmware, version, guest)
  const biosUuid = BiosUuid.safeParse(attribute(system, 'biosUuid') ?? virtualBox ?? oVirt).data
  const serial = attribute(system, 'serialNumber') ?? setting('serialnumber') ?? textAt(system, 'CustomSerialNumber')
  const serialNumber = SerialNumber.safeParse(serial).data
  return { ...known, ...(biosUuid && { biosUuid }), ...(serialNumber && { serialNumber }) }
}
