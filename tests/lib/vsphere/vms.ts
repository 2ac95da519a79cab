import { randomBytes, randomUUID } from 'node:crypto'
import { repeatEvery } from '../../../mgmt/src/core/lib/repeat.ts'
import { vmRef } from '../../../mgmt/src/vmware/vsphere/inventory.ts'
import type { Fields } from '../../../mgmt/src/vmware/vsphere/soap.ts'
import { PeerDisk } from './disk.ts'
import { ADAPTER_KEY, FIRST_DISK_KEY, type PeerVm, type State } from './state.ts'

const CONTROLLER_KEY = 1000
const signal = AbortSignal.any([])

/** A VM with PVSCSI disks, and a vmxnet3 adapter in slot 192 and in "VM Network". */
export interface NewVm extends Partial<Pick<PeerVm, 'power' | 'hasTools' | 'addresses'>> {
  name: string
  /** Raw images to copy, or the sizes of empty disks. */
  disks: (string | number)[]
  mac?: string
  /** Fields of its `VirtualMachineConfigSpec`, such as `guestId`, `uuid`, `memoryMB` and `firmware`. */
  spec?: Fields
}

function devicesOf({ name, mac }: NewVm, disks: PeerDisk[]): Fields[] {
  const controller = { _type: 'ParaVirtualSCSIController', key: CONTROLLER_KEY, busNumber: 0, sharedBus: 'noSharing' }
  const adapter = {
    _type: 'VirtualVmxnet3',
    key: ADAPTER_KEY,
    backing: { _type: 'VirtualEthernetCardNetworkBackingInfo', deviceName: 'VM Network' },
    slotInfo: { _type: 'VirtualDevicePciBusSlotInfo', pciSlotNumber: 192 },
    macAddress: mac,
  }
  const drives = disks.map(({ sizeBytes, file }, unit) => ({
    _type: 'VirtualDisk',
    key: FIRST_DISK_KEY + unit,
    deviceInfo: { label: `Hard disk ${unit + 1}`, summary: '' },
    backing: {
      _type: 'VirtualDiskFlatVer2BackingInfo',
      fileName: `[LocalDS_0] ${name}/disk${unit}.vmdk`,
      diskMode: 'persistent',
      uuid: `6000C29${file.slice(-29)}`,
    },
    controllerKey: CONTROLLER_KEY,
    unitNumber: unit,
    capacityInKB: sizeBytes / 1024,
  }))
  return [
    ...[controller, adapter].map(device => ({ operation: 'add', device })),
    ...drives.map(device => ({ operation: 'add', fileOperation: 'create', device })),
  ]
}

/** As VMware's administrator would, so no fault applies. */
export async function setPower({ simulator }: State, vm: PeerVm, power: PeerVm['power']): Promise<void> {
  if (vm.power === power) return
  await simulator.session.task(power === 'on' ? 'PowerOnVM_Task' : 'PowerOffVM_Task', vmRef(vm.ref), {}, signal)
  vm.power = power
  if (power === 'on') vm.starts += 1
}

export async function addVm(state: State, directory: string, wanted: NewVm): Promise<PeerVm> {
  const { session } = state.simulator
  const { name, power = 'on', hasTools = true, addresses = [] } = wanted
  const [folder] = await session.list('Datacenter', ['vmFolder'], each => each.get('vmFolder').ref, signal)
  const [pool] = await session.list('ComputeResource', ['resourcePool'], each => each.get('resourcePool').ref, signal)
  if (folder === undefined) throw new Error('the simulator has no datacenter')
  const disks = wanted.disks.map(content => new PeerDisk(directory, content))
  const config = {
    name,
    guestId: 'debian10_64Guest',
    files: { vmPathName: '[LocalDS_0]' },
    numCPUs: 1,
    memoryMB: 256,
    deviceChange: devicesOf(wanted, disks),
    ...wanted.spec,
  }
  const { value: ref } = await session.task('CreateVM_Task', folder, { config, pool }, signal)
  const vm: PeerVm = {
    ref,
    name,
    power: 'off',
    hasTools,
    addresses,
    startsConnected: true,
    notes: '',
    tracksChanges: false,
    starts: 0,
    edits: 0,
    instanceUuid: randomUUID(),
    disks,
    snapshots: new Map(),
    needsConsolidation: false,
    isLocked: false,
  }
  state.vms.set(ref, vm)
  await setPower(state, vm, power)
  return vm
}

/** Writes data and zeros all over a disk whenever its VM is on, until it is disposed of. */
export function keepWriting(vm: PeerVm, unit = vm.disks.length - 1): Disposable {
  const BLOCK = 4096
  return repeatEvery(50, () => {
    const disk = vm.disks[unit]
    if (disk === undefined || vm.power === 'off') return
    const erased =
      disk.writes.length % 3 === 2 ? disk.writes[Math.floor(Math.random() * disk.writes.length)] : undefined
    if (erased) disk.write(erased.offset, Buffer.alloc(erased.length))
    else disk.write(Math.floor(Math.random() * Math.floor(disk.sizeBytes / BLOCK)) * BLOCK, randomBytes(BLOCK))
  })
}
