import { DataObject, Ref } from '../../../mgmt/src/vmware/vsphere/data-object.ts'
import type { Fields, Value } from '../../../mgmt/src/vmware/vsphere/soap.ts'
import { ADAPTER_KEY, FIRST_DISK_KEY, isActive, type Lease, type PeerVm, type State, vmWith } from './state.ts'

/** The properties that the simulator lacks, or does not keep up to date. */

export const CHANGE_ID = '52 de 4a 11/'

function set(object: DataObject, name: string, value: string | number): void {
  if (!object.has(name)) object.children.push(new DataObject(name))
  object.get(name).value = `${value}`
}

function withBackings(devices: DataObject, vm: PeerVm, id: string): DataObject {
  const snapshot = vm.snapshots.get(id)
  for (const device of devices.children) {
    const unit = Number(device.text('key')) - FIRST_DISK_KEY
    const disk = (snapshot ?? vm.disks)[unit]
    if (disk === undefined) continue
    let backing = device.get('backing')
    if (snapshot && vm.tracksChanges) set(backing, 'changeId', CHANGE_ID + disk.writes.length)
    const layers = snapshot
      ? [snapshot]
      : [...vm.snapshots.values(), ...(vm.needsConsolidation ? [vm.disks] : []), vm.disks]
    const baseName = backing.text('fileName').replace(/(-\d{6})?\.vmdk$/, '')
    // As in real inventories, each delta has a name of its own.
    for (const [depth, layer] of [...layers.entries()].reverse()) {
      set(backing, 'fileName', `${baseName}${depth > 0 ? `-${`${depth}`.padStart(6, '0')}` : ''}.vmdk`)
      set(backing, 'contentId', vm.contentId ?? `${vm.starts}f${layer[unit]?.writes.length}`.padStart(32, '0'))
      if (depth > 0) set(backing, 'parent', '')
      backing = backing.get('parent')
    }
  }
  return devices
}

function ofVm(state: State, vm: PeerVm): Fields {
  const hasTools = vm.hasTools && vm.power === 'on'
  const ipAddress = vm.addresses.map(each => ({ ipAddress: each.split('/')[0], prefixLength: each.split('/')[1] }))
  const tasks = [...state.leases.values()].filter(lease => lease.vm === vm).map(({ id }) => new Ref('Task', id))
  return {
    'config.annotation': vm.notes,
    'config.instanceUuid': vm.instanceUuid,
    'config.changeVersion': `${vm.starts}.${vm.edits}`,
    'guest.toolsRunningStatus': hasTools ? 'guestToolsRunning' : 'guestToolsNotRunning',
    'guest.net': {
      _type: 'ArrayOfGuestNicInfo',
      GuestNicInfo: hasTools ? { deviceConfigId: ADAPTER_KEY, ipConfig: { ipAddress } } : [],
    },
    'runtime.consolidationNeeded': vm.needsConsolidation,
    'summary.storage.committed': vm.disks.reduce((sum, disk) => sum + disk.sizeBytes, 0),
    recentTask: { _type: 'ArrayOfManagedObjectReference', ManagedObjectReference: tasks },
  }
}

function replacements(state: State, { type, id }: Ref, devices: DataObject | undefined): Fields {
  const { esxi, faults } = state
  const vm = vmWith(state, id)
  if (vm) return { ...ofVm(state, vm), 'config.hardware.device': devices && withBackings(devices, vm, id) }
  if (type === 'Datastore') return { 'summary.type': faults.datastoreType }
  if (type === 'HostSystem' && esxi)
    return { name: esxi.host, 'summary.config': { name: esxi.host, port: esxi.port, sslThumbprint: esxi.thumbprint } }
  const free = { _type: 'ArrayOfLicenseManagerLicenseInfo', LicenseManagerLicenseInfo: { editionKey: 'esxBasic' } }
  return faults.hasFreeLicence ? { licenses: free } : {}
}

export const objectContent = (obj: Ref, paths: string[], values: Fields) => ({
  obj,
  propSet: paths.flatMap(name => (values[name] === undefined ? [] : { name, val: values[name] })),
})

/** An `ObjectContent` of the simulator, completed. */
export function completed(state: State, content: DataObject, paths: string[]): Value[] {
  const { ref } = content.get('obj')
  const values = Object.fromEntries(content.all('propSet').map(each => [each.text('name'), each.get('val')]))
  const replaced = replacements(state, ref, values['config.hardware.device'])
  const object = { ...objectContent(ref, paths, { ...values, ...replaced }), missingSet: content.all('missingSet') }
  const copies = ref.type === 'VirtualMachine' ? state.faults.vmCopies - 1 : 0
  return [
    object,
    ...Array.from({ length: copies }, (_, copy) => ({ ...object, obj: new Ref(ref.type, `${ref.id}-${copy}`) })),
  ]
}

export function ofLease(state: State, lease: Lease): Fields {
  const { esxi, faults } = state
  if (!isActive(lease)) return { state: 'error', error: { fault: { _type: 'Timedout' } } }
  if (lease.state === 'initializing') {
    lease.state = 'ready'
    return { state: 'initializing' }
  }
  const device = (key: string, file: string, disk: boolean) => ({
    key: `/${lease.vm.ref}/${key}`,
    url: `https://${esxi ? `${esxi.host}:${esxi.port}` : '*'}/nfc/${lease.id}/${file}`,
    sslThumbprint: esxi?.thumbprint ?? '',
    disk,
  })
  const disks = lease.disks.map((_, unit) => device(`ParaVirtualSCSIController0:${unit}`, `disk-${unit}.vmdk`, true))
  // Clients must not rely on the order.
  const deviceUrl = [device('nvram', 'vm.nvram', false), ...disks.reverse()]
  return { state: 'ready', info: { deviceUrl, leaseTimeout: faults.leaseSeconds } }
}

export const ofLeaseTask = (lease: Lease): Fields => ({
  info: {
    task: new Ref('Task', lease.id),
    descriptionId: 'VirtualMachine.ExportVmLRO',
    state: isActive(lease) ? 'running' : 'error',
    reason: { _type: 'TaskReasonUser', userName: lease.user },
  },
})
