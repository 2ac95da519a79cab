import { listed } from '../../vms/import/source.rules.ts'
import type { Inventory } from '../inventory.schema.ts'
import type { VmwareFinding } from '../sources/source.schema.ts'
import { Ref } from './data-object.ts'
import type { Session } from './session.ts'

const BATCH_OBJECTS = 200

const onVm = (...ids: string[]) => ids.map(id => `VirtualMachine.${id}`)

export const VM_PRIVILEGES = {
  export: ['VApp.Export'],
  shutDown: onVm('Interact.PowerOff'),
  powerOn: onVm('Interact.PowerOn'),
  reconfigure: onVm('Interact.DeviceConnection', 'Config.EditDevice', 'Config.Annotation'),
  snapshot: onVm('State.CreateSnapshot', 'State.RemoveSnapshot'),
  readChanges: onVm('Provisioning.DiskRandomRead'),
}

/** What each use of a source needs beyond the role Read-only. */
export const PRIVILEGES = [
  { subject: 'Privileges to export disks', on: 'VirtualMachine', isEssential: true, ids: VM_PRIVILEGES.export },
  {
    subject: 'Privileges for the cutover',
    on: 'VirtualMachine',
    isEssential: true,
    ids: [...VM_PRIVILEGES.shutDown, ...VM_PRIVILEGES.powerOn, ...VM_PRIVILEGES.reconfigure],
  },
  {
    subject: 'Privileges to copy running VMs',
    on: 'VirtualMachine',
    isEssential: false,
    ids: [...VM_PRIVILEGES.snapshot, ...onVm('Config.ChangeTracking'), ...VM_PRIVILEGES.readChanges],
  },
  {
    subject: 'Privileges to read disk files',
    on: 'Datastore',
    isEssential: false,
    ids: ['Datastore.Browse', 'Datastore.FileManagement'],
  },
]

/** Returns a function that lists those of `ids` that the user lacks on one of the objects. */
export async function askPrivileges(
  session: Session,
  entity: Ref[],
  ids: string[],
  signal: AbortSignal,
): Promise<(ref: string) => string[]> {
  const result = await session.withLogin(signal, login => {
    const fields = { entity, sessionId: login.user.text('key'), privId: ids }
    return session.callAs(login, 'HasPrivilegeOnEntities', 'authorizationManager', fields, signal)
  })
  const reported = new Map(result.all('returnval').map(each => [each.text('entity'), each.all('privAvailability')]))
  return ref => ids.filter(id => !reported.get(ref)?.some(each => each.text('privId') === id && each.flag('isGranted')))
}

/** Asks for each VM and datastore, because a role can be granted on any part of the inventory. */
export async function checkPrivileges(
  session: Session,
  { vms, datastores }: Inventory,
  { on, ids, isEssential }: (typeof PRIVILEGES)[number],
  signal: AbortSignal,
): Promise<Pick<VmwareFinding, 'status' | 'message'>> {
  const objects = on === 'Datastore' ? datastores : vms.filter(vm => vm.managedBy === null)
  if (objects.length === 0)
    return { status: 'warning', message: 'Not checked: the user sees nothing that they apply to.' }
  const missing = new Set<string>()
  const affected: string[] = []
  for (let at = 0; at < objects.length; at += BATCH_OBJECTS) {
    const batch = objects.slice(at, at + BATCH_OBJECTS)
    const deniedOn = await askPrivileges(
      session,
      batch.map(({ ref }) => new Ref(on, ref)),
      ids,
      signal,
    )
    for (const { ref, name } of batch) {
      const denied = deniedOn(ref)
      for (const id of denied) missing.add(id)
      if (denied.length > 0) affected.push(name)
    }
  }
  if (affected.length === 0) return { status: 'passed', message: `The user has ${ids.join(', ')}.` }
  const isEverywhere = affected.length === objects.length
  return {
    status: isEssential && isEverywhere ? 'failed' : 'warning',
    message: `Add ${[...missing].join(', ')} to the role of the user${isEverywhere ? '' : ` for ${listed(affected)}`}.`,
  }
}
