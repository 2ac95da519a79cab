import type { InventoryVm } from '../inventory.schema.ts'
import type { SourceAccess } from '../sources/source.driver.ts'
import { failedWith, SourceError } from '../sources/source.errors.ts'
import { checkHost, checkLicence, HOST_PROPERTIES } from './check.ts'
import { Ref } from './data-object.ts'
import { FREE_LICENCE } from './faults.ts'
import { tryBaseFiles } from './flat-disk.ts'
import { namesOfServer } from './https.ts'
import { vmRef } from './inventory.ts'
import { askPrivileges, VM_PRIVILEGES } from './privileges.ts'
import type { Session } from './session.ts'

/** Exports come directly from the host of the VM. */
async function whyNoHost(session: Session, { hostRef }: InventoryVm, signal: AbortSignal) {
  if (hostRef === null) return undefined
  const host = await session.read(new Ref('HostSystem', hostRef), HOST_PROPERTIES, signal)
  const { status, message } = await checkHost(session, host, signal)
  return status === 'passed' ? undefined : new SourceError('unavailable', message)
}

async function whyNoLicence(session: Session, signal: AbortSignal) {
  try {
    return (await checkLicence(session, signal)).status === 'passed'
      ? undefined
      : new SourceError('licence', FREE_LICENCE)
  } catch (error) {
    // Not every role may read the licence. A free one refuses the shutdown, so that nothing is lost by trying.
    if (failedWith(error, 'privilege')) return undefined
    throw error
  }
}

async function runsServer(session: Session, vm: InventoryVm, signal: AbortSignal): Promise<boolean> {
  if (vm.power !== 'on') return false
  const addresses = vm.nics.flatMap(nic => nic.addresses.map(address => address.split('/')[0]))
  if (addresses.length === 0 && /^VMware vCenter/i.test(vm.notes)) return true
  const hostName = (await session.read(vmRef(vm.ref), ['guest.hostName'], signal)).text('guest.hostName')
  const server = await namesOfServer(session.config.address, signal)
  return [...addresses, hostName, vm.name].some(name => name && server.includes(name.toLowerCase()))
}

/** What the user of the source can do with one VM, as far as that can be known without doing it. */
export async function accessTo(session: Session, vm: InventoryVm, signal: AbortSignal): Promise<SourceAccess> {
  const { isVcenter } = await session.login(signal)
  const denied = (await askPrivileges(session, [vmRef(vm.ref)], Object.values(VM_PRIVILEGES).flat(), signal))(vm.ref)
  const licence = isVcenter ? undefined : await whyNoLicence(session, signal)
  const refusalOf = (needed: string[]) => {
    const missing = needed.filter(id => denied.includes(id)).join(', ')
    return missing ? new SourceError('privilege', `Add ${missing} to the role of the user in VMware.`) : undefined
  }
  const cannot: SourceAccess['cannot'] = Object.fromEntries(
    Object.entries(VM_PRIVILEGES).map(([use, needed]) => [use, licence ?? refusalOf(needed)]),
  )
  if (isVcenter) cannot.export ??= await whyNoHost(session, vm, signal)
  await tryBaseFiles(session, vm, signal).catch(error => {
    if (!(error instanceof SourceError)) throw error
    cannot.readFiles = error
  })
  return { cannot, isServer: await runsServer(session, vm, signal) }
}
