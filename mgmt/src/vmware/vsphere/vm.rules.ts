import type { InventoryNic, InventoryVm } from '../inventory.schema.ts'
import { type DataObject, unescaped } from './data-object.ts'
import { adaptersIn, DEVICES, disksOf, keyOf, labelOf } from './devices.rules.ts'
import { type Estate, pathTo, poolRefOf, standardNetwork } from './estate.rules.ts'

/** All of them exist in vSphere 6.0: one that the server does not know would fail the whole request. */
export const VM_PROPERTIES = [
  ...['name', 'parent', 'resourcePool', 'snapshot', 'layoutEx.disk', 'layoutEx.file', 'summary.storage.committed'],
  ...['connectionState', 'powerState', 'host', 'faultToleranceState'].map(name => `runtime.${name}`),
  ...['toolsRunningStatus', 'guestFullName', 'net'].map(name => `guest.${name}`),
  ...['annotation', 'template', 'managedBy', 'guestId', 'guestFullName', 'version', 'uuid', 'instanceUuid'].map(
    name => `config.${name}`,
  ),
  ...['firmware', 'bootOptions', 'changeTrackingEnabled', 'flags.diskUuidEnabled'].map(name => `config.${name}`),
  ...['numCPU', 'numCoresPerSocket', 'memoryMB', 'device'].map(name => `config.hardware.${name}`),
  'config.vAppConfig.ovfEnvironmentTransport',
]

/** A VM only counts as off when VMware says so. */
export function powerOf(vm: DataObject): InventoryVm['power'] {
  const state = vm.text('runtime.powerState')
  if (state === 'poweredOff') return 'off'
  return state === 'suspended' ? state : 'on'
}

export const hasTools = (vm: DataObject): boolean => vm.text('guest.toolsRunningStatus') === 'guestToolsRunning'

const withChildren = (tree: DataObject): DataObject[] => [tree, ...tree.all('childSnapshotList').flatMap(withChildren)]
export const snapshotsIn = (vm: DataObject): DataObject[] => vm.all('snapshot.rootSnapshotList').flatMap(withChildren)

function networkRefOf(backing: DataObject, host: DataObject | undefined): string | null {
  const name = unescaped(backing.text('deviceName'))
  if (name === '') return backing.text('port.portgroupKey') || backing.text('opaqueNetworkId') || null
  const spec = host?.all('config.network.portgroup.spec').find(each => unescaped(each.text('name')) === name)
  if (spec !== undefined) return standardNetwork(spec).ref
  // The unused adapters of appliances are in a port group "none", which does not exist.
  return name === 'none' ? null : name
}

function addressesOf(nic: DataObject): string[] {
  const withPrefix = nic.all('ipConfig.ipAddress').map(each => `${each.text('ipAddress')}/${each.text('prefixLength')}`)
  return (withPrefix.length > 0 ? withPrefix : nic.texts('ipAddress')).filter(
    address => !/^(fe80:|169\.254\.)/i.test(address),
  )
}

function nicOf(vm: DataObject, adapter: DataObject, estate: Estate): InventoryNic {
  const key = keyOf(adapter)
  return {
    key,
    model: adapter.type,
    mac: adapter.text('macAddress') || null,
    networkRef: networkRefOf(adapter.get('backing'), estate.get(vm.text('runtime.host'))),
    startsConnected: adapter.flag('connectable.startConnected'),
    pciSlot: adapter.number('slotInfo.pciSlotNumber'),
    addresses: vm
      .all('guest.net')
      .filter(nic => nic.number('deviceConfigId') === key)
      .flatMap(addressesOf),
  }
}

function locationOf(vm: DataObject, estate: Estate): Pick<InventoryVm, 'datacenter' | 'folder'> {
  // A VM in a vApp is in no folder, but its datastore is in the same datacenter.
  const path = pathTo(estate, vm.text('parent') || vm.text(`${DEVICES}.backing.datastore`))
  const names = path.map(each => each.text('name'))
  const at = path.findIndex(({ refType }) => refType === 'Datacenter')
  // The root folder is not part of the path.
  const top = path[0]?.has('parent') ? 0 : 1
  return {
    datacenter: names.slice(top, at + 1).join('/'),
    folder: vm.has('parent') ? names.slice(at === -1 ? 0 : at + 2).map(unescaped) : [],
  }
}

/** From `VM_PROPERTIES`. Tags come from another API. */
export function vmOf(vm: DataObject, estate: Estate): InventoryVm {
  const config = vm.get('config')
  const devices = vm.all(DEVICES)
  const labels = (types: RegExp) => devices.filter(({ type }) => types.test(type)).map(labelOf)
  return {
    ref: vm.value,
    name: unescaped(vm.text('name')),
    notes: config.text('annotation'),
    isAccessible: vm.text('runtime.connectionState') === 'connected' && devices.length > 0,
    isTemplate: config.flag('template'),
    power: powerOf(vm),
    managedBy: config.text('managedBy.extensionKey') || null,
    hostRef: vm.text('runtime.host') || null,
    ...locationOf(vm, estate),
    resourcePoolRef: poolRefOf(estate, vm.text('resourcePool')),
    tags: [],
    guestId: config.text('guestId'),
    guestName: vm.text('guest.guestFullName') || config.text('guestFullName'),
    areToolsRunning: hasTools(vm),
    hardwareVersion: Number(config.text('version').replace('vmx-', '')) || null,
    uuid: config.text('uuid') || null,
    instanceUuid: config.text('instanceUuid') || undefined,
    cpus: config.number('hardware.numCPU') ?? 0,
    coresPerSocket: config.number('hardware.numCoresPerSocket') || 1,
    memoryMiB: config.number('hardware.memoryMB') ?? 0,
    firmware: config.text('firmware') === 'efi' ? 'uefi' : 'bios',
    secureBoot: config.flag('bootOptions.efiSecureBootEnabled'),
    tpm: devices.some(({ type }) => type === 'VirtualTPM'),
    disks: disksOf(vm),
    nics: adaptersIn(vm).map(adapter => nicOf(vm, adapter, estate)),
    usedBytes: vm.number('summary.storage.committed'),
    snapshots: snapshotsIn(vm).length,
    passthroughDevices: labels(/^Virtual(PCIPassthrough|SCSIPassthrough|NVDIMM)$/),
    otherDevices: labels(/^Virtual(USB|SerialPort|ParallelPort|HdAudioCard|Ensoniq1371|PrecisionClock|WDT)$/),
    isFaultTolerant: !['', 'notConfigured'].includes(vm.text('runtime.faultToleranceState')),
    hasOvfEnvironment: config.has('vAppConfig.ovfEnvironmentTransport'),
    showsDiskUuids: config.flag('flags.diskUuidEnabled'),
    tracksChanges: config.flag('changeTrackingEnabled'),
  }
}
