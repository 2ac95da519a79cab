import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { whyNotTheseBuses } from '../../vms/devices/devices.rules.ts'
import type { ImportPlan } from '../../vms/import/plan.rules.ts'
import { type Owners, whyMayNotBoot, whyNoBoot } from '../../vms/import/report.rules.ts'
import { listed, short } from '../../vms/import/source.rules.ts'
import type { InventoryDisk, InventoryVm } from '../inventory.schema.ts'
import type { AssessedVm } from './assessment.schema.ts'

interface Check {
  code: string
  title: string
  /** What is wrong and what to do about it, if anything. */
  find(vm: InventoryVm, plan: ImportPlan, owners: Owners): string | false | undefined
}

const ofDisks = (matches: (disk: InventoryDisk) => boolean, message: string) => (vm: InventoryVm) =>
  vm.disks.some(matches) && `${listed(vm.disks.filter(matches).map(({ label }) => label))}: ${message}`

function beyondLimits({ cpus, memoryMiB, disks, nics }: InventoryVm): string | false {
  const exceeded = [
    cpus > LIMITS.cpus.max && `${LIMITS.cpus.max} CPUs`,
    memoryMiB > LIMITS.memoryMiB.max && `${LIMITS.memoryMiB.max / 2 ** 20} TiB of memory`,
    disks.length > LIMITS.disks.max && `${LIMITS.disks.max} disks`,
    nics.length > LIMITS.nics.max && `${LIMITS.nics.max} network adapters`,
  ].filter(Boolean)
  return exceeded.length > 0 && `A VM can have at most ${exceeded.join(' and ')}. Reduce it in VMware first.`
}

const BLOCKERS: readonly Check[] = [
  {
    code: 'inaccessible',
    title: 'Inaccessible VM',
    find: vm => !vm.isAccessible && 'VMware cannot read its configuration. Reconnect its host or its datastore.',
  },
  {
    code: 'raw-device',
    title: 'Raw device mapping',
    find: ofDisks(
      disk => disk.isRawDevice,
      'a raw device mapping cannot be copied. Convert it to a virtual disk, or remove it and connect the LUN from the guest.',
    ),
  },
  {
    code: 'shared-disk',
    title: 'Shared disk',
    find: ofDisks(
      disk => disk.isShared,
      'VMs cannot share a disk here. Move the data to storage that the guests connect to, such as iSCSI, or end the sharing.',
    ),
  },
  {
    code: 'encrypted',
    title: 'Encrypted disk',
    find: ofDisks(
      disk => disk.isEncrypted,
      'VMware does not export encrypted disks. Assign a storage policy without encryption first.',
    ),
  },
  {
    code: 'passthrough',
    title: 'Passthrough device',
    find: ({ passthroughDevices: devices }) =>
      devices.length > 0 &&
      `It uses hardware of its host (${listed(devices)}). Remove the device, and add one here after the cutover.`,
  },
  {
    code: 'fault-tolerance',
    title: 'Fault Tolerance',
    find: vm =>
      vm.isFaultTolerant && 'Turn off Fault Tolerance first. Here, high availability restarts a VM whose host fails.',
  },
  { code: 'limits', title: 'Too large', find: beyondLimits },
  {
    code: 'no-driver',
    title: 'No disk driver',
    find: (_, plan) =>
      whyNoBoot(plan) &&
      'Its guest OS is too old for SATA, and its own controller is not available here. Install a driver for another disk bus, such as LSI 53C895A, and choose that bus in its wave.',
  },
  {
    code: 'disk-buses',
    title: 'Unsuitable disk buses',
    find: (_, { firmware, source, disks }) =>
      whyNotTheseBuses(
        { firmware, bootOrder: source.bootOrder },
        disks.map(({ bus }) => bus),
      ),
  },
  {
    code: 'mac-in-use',
    title: 'MAC address in use',
    find(_, { nics }, owners) {
      const mac = nics.find(nic => nic.mac && owners.ofMac(nic.mac))?.mac
      return mac && `Its MAC address ${mac} belongs to "${owners.ofMac(mac)}" here. Change or delete that VM.`
    },
  },
]

const WARNINGS: readonly Check[] = [
  {
    code: 'boot',
    title: 'May not boot',
    find: (_, plan) => [...plan.source.notes.actions, ...whyMayNotBoot(plan)].join(' '),
  },
  {
    code: 'vsphere',
    title: 'Part of vSphere',
    find: ({ guestId, guestName, notes, managedBy }) =>
      (managedBy !== null || /vmkernel|\besxi?\b/i.test(`${guestId} ${guestName}`) || /^VMware vCenter/i.test(notes)) &&
      'It is a vCenter, a nested ESXi host, or managed by an extension of vCenter. You probably want to leave it behind.',
  },
  {
    code: 'tpm',
    title: 'TPM',
    find: vm =>
      vm.tpm &&
      'The keys in its TPM cannot be copied, and VMware may refuse to export it. Suspend BitLocker, and have the recovery key at hand.',
  },
  {
    code: 'appliance',
    title: 'OVF environment',
    find: vm =>
      vm.hasOvfEnvironment &&
      'It gets settings from an OVF environment, which does not exist here. Check in a test start that it keeps them.',
  },
  {
    code: 'snapshots',
    title: 'Snapshots',
    find: vm => vm.snapshots > 0 && 'Only its current state is copied. Its snapshots stay in VMware.',
  },
  {
    code: 'suspended',
    title: 'Suspended',
    find: vm => vm.power === 'suspended' && 'Its memory is not copied. Resume it, and shut it down.',
  },
  {
    code: 'no-tools',
    title: 'VMware Tools not running',
    find: vm =>
      vm.power === 'on' &&
      vm.areToolsRunning === false &&
      'Without VMware Tools, it cannot be shut down automatically. Shut it down from within the guest.',
  },
  {
    code: 'non-persistent',
    title: 'Non-persistent disk',
    find: ofDisks(disk => /nonpersistent/i.test(disk.mode), 'changes are no longer discarded when the VM stops.'),
  },
  {
    code: 'direct-adapter',
    title: 'SR-IOV or RDMA adapter',
    find: vm =>
      vm.nics.some(({ model }) => /sr-?iov|rdma/i.test(model)) && 'Its SR-IOV or RDMA adapter becomes an ordinary one.',
  },
]

/** The agents of vSphere and the placeholders of Site Recovery Manager. Other extensions also manage users' VMs. */
const INTERNAL = /\b(eam|vcls|vcdr|wcp|srm)\b/i

/** Why a VM is never imported. */
export const whySkipped = ({ managedBy }: InventoryVm): string | undefined =>
  managedBy !== null && INTERNAL.test(managedBy)
    ? `It belongs to vSphere (${short(managedBy)}), and has no use here.`
    : undefined

/** What blocks the import of a VM, then what to review before it. */
export const findingsOf = (vm: InventoryVm, plan: ImportPlan, owners: Owners): AssessedVm['findings'] =>
  [BLOCKERS, WARNINGS].flatMap(checks =>
    checks.flatMap(({ code, title, find }) => {
      const message = find(vm, plan, owners)
      return message ? { code, title, isBlocker: checks === BLOCKERS, message } : []
    }),
  )
