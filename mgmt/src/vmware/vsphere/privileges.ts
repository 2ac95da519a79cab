import { listed } from '../../vms/import/source.rules.ts'
import type { Inventory } from '../inventory.schema.ts'
import type { VmwareFinding } from '../sources/source.schema.ts'
import { Ref } from './data-object.ts'
import type { Session } from './session.ts'

const BATCH_OBJECTS = 200

/** What each use of a source needs beyond the role Read-only. */
export const PRIVILEGES = [
  { subject: 'Privileges to export disks', on: 'VirtualMachine', isEssential: true, ids: ['VApp.Export'] },
  {
    subject: 'Privileges for the cutover',
    on: 'VirtualMachine',
    isEssential: true,
    ids: [
      'Interact.PowerOff',
      'Interact.PowerOn',
      'Interact.DeviceConnection',
      'Config.EditDevice',
      'Config.Annotation',
    ].map(id => `VirtualMachine.${id}`),
  },
  {
    subject: 'Privileges to copy running VMs',
    on: 'VirtualMachine',
    isEssential: false,
    ids: ['State.CreateSnapshot', 'State.RemoveSnapshot', 'Config.ChangeTracking', 'Provisioning.DiskRandomRead'].map(
      id => `VirtualMachine.${id}`,
    ),
  },
  {
    subject: 'Privileges to read disk files',
    on: 'Datastore',
    isEssential: false,
    ids: ['Datastore.Browse', 'Datastore.FileManagement'],
  },
]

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
    const result = await session.withLogin(signal, login => {
      const fields = {
        entity: batch.map(({ ref }) => new Ref(on, ref)),
        sessionId: login.user.text('key'),
        privId: ids,
      }
      return session.callAs(login, 'HasPrivilegeOnEntities', 'authorizationManager', fields, signal)
    })
    const reported = new Map(result.all('returnval').map(each => [each.text('entity'), each.all('privAvailability')]))
    for (const { ref, name } of batch) {
      const denied = ids.filter(
        id => !reported.get(ref)?.some(each => each.text('privId') === id && each.flag('isGranted')),
      )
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
