import { newId } from '../core/lib/id.ts'
import type { VmVerb } from '../vms/vm.rules.ts'

/** What a request is sent to, and with which of its boolean options. */
export interface Subject {
  isOn: boolean
  options: Record<string, boolean>
  ids: Record<'vm' | 'otherHost' | 'otherPool' | 'snapshotId', string>
}

/** The verbs of a request, and the rest of its body. */
type Operation = (subject: Subject) => [VmVerb[], object?]

const unique = () => `n-${newId().slice(-8)}`
const NOTES = ['autostart', 'protected', 'restartElsewhere']

/** Every operation of the API that changes a VM or one of its disks. */
export const VM_OPERATIONS: Record<string, Operation> = {
  startVm: () => [['start']],
  shutdownVm: () => [['shutdown']],
  stopVm: () => [['stop']],
  rebootVm: () => [['reboot']],
  resetVm: () => [['reset']],
  bootVmOnce: ({ isOn }) => [isOn ? ['reset', 'start'] : ['start'], { from: 'network' }],
  pauseVm: () => [['pause']],
  resumeVm: () => [['resume']],
  deleteVm: () => [['delete']],
  updateVm({ options }) {
    if (NOTES.some(note => note in options)) return [[], {}]
    return [options.template ? ['convert', 'editHardware'] : ['editHardware'], { cpuPriority: 'high' }]
  },
  migrateVm({ isOn, options: { live, shutDown, start }, ids }) {
    const body = { hostId: ids.otherHost }
    if (isOn && (live ?? !shutDown)) return [['migrateRunning'], body]
    if (isOn && shutDown) return [['shutdown', 'migrate', 'start'], body]
    return [start ? ['migrate', 'start'] : ['migrate'], body]
  },
  migrateVmToSite: () => [['migrate'], { siteId: newId() }],
  cloneVm: () => [['snapshot'], { name: unique() }],
  exportVm: () => [['export']],
  backUpVm: () => [['snapshot'], { backupTargetId: 'vault' }],
  restoreBackup: ({ options, ids }) => [options.start ? ['restore', 'start'] : ['restore'], { replaceVmId: ids.vm }],
  moveVmDisks: ({ ids }) => [['moveDisk'], { poolId: ids.otherPool }],
  prepareVmForVirtio: () => [['attachDisk'], {}],
  switchVmToVirtio: ({ isOn }) => [isOn ? ['shutdown', 'changeBus', 'start'] : ['changeBus']],
  undoVmVirtioSwitch: ({ ids }) => [['changeBus'], { snapshotId: ids.snapshotId }],
  updateVmCertificates: () => [['updateCertificates']],
  addVmDisk: () => [['attachDisk'], { sizeGiB: 1 }],
  updateVmDisk: () => [['changeBus'], { bus: 'scsi' }],
  removeVmDisk: () => [['detachDisk']],
  addVmNic: () => [['editHardware'], { networkId: 'lan' }],
  updateVmNic: () => [['editHardware'], { name: 'uplink' }],
  removeVmNic: () => [['editHardware']],
  createVmSnapshot: () => [['snapshot'], { name: unique() }],
  deleteVmSnapshot: () => [['snapshot']],
  revertToVmSnapshot: () => [['revert'], {}],
  updateVolume: () => [['growDisk'], { sizeBytes: 2 * 1024 ** 3 }],
  cloneVolume: () => [['snapshot'], { name: unique() }],
  exportVolume: () => [['export']],
  moveVolume: ({ ids }) => [['moveDisk'], { poolId: ids.otherPool }],
}

/** The other operations on VMs and volumes, by the reason why holds do not concern them. */
export const UNHELD_OPERATIONS = {
  'acts within the guest': [
    'addGuestSshKeys',
    'createVmViewerFile',
    'extendGuestFileSystem',
    'freezeGuest',
    'repeatGuestFirstBoot',
    'runGuestCommand',
    'setGuestPassword',
    'setGuestTime',
    'thawGuest',
    'writeGuestFile',
  ],
  'changes neither disks, host nor power state': [
    'deleteSnapshotSchedule',
    'discardVmWindowsSetup',
    'receiveVmMetrics',
    'setSnapshotSchedule',
    'transferVm',
    'updateVmSnapshot',
  ],
  'is refused for the disk of a VM': ['deleteVolume', 'transferVolume'],
  'ends a hold': ['allowVmStarts'],
  'has steps that take the lock themselves': ['reverseVmReplication', 'undoVmFailover'],
}
