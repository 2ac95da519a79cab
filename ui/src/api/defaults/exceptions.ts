import { PERMISSIONS } from '../../../../mgmt/src/core/api/permissions.ts'
import { SAMPLE_ID, sampleOf, schemaNamed } from './api-samples.ts'
import { type Needs, typing, type Values } from './untouched.tsx'

/* What the comparison of dialogs and defaults has to be told. Files are named as below `pages/`. */

/** The values of these fields in all samples, so that nothing keeps a dialog from sending its request. */
export const HEALTHY: Values = {
  phase: 'ready',
  status: 'online',
  obstacles: [],
  problems: [],
  permissions: [...PERMISSIONS],
  bestHostId: SAMPLE_ID,
  content: ['volumes', 'images'],
}

export const sample = (schema: string) => sampleOf(schemaNamed(schema) ?? {}, HEALTHY) as never
const vm: { config: { disks: object[]; nics: object[] } } = sample('Vm')
const disk = { props: { disk: vm.config.disks[0] } }
const ofVms = { props: { vms: [{ ...(sample('Vm') as object), id: 'sample-2' }] } }

export const NEEDS: Record<string, Needs> = {
  'backups/BackUpNow': { props: { vm } },
  'backups/replication/ReplicateVms': ofVms,
  'backups/standby/CreateStandby': {
    props: { standbys: [] },
    inputs: { Checkbox: ({ onChange }) => onChange(true) },
  },
  'hosts/ExitMaintenanceDialog': { props: { evacuated: [] } },
  'hosts/HostPowerDialog': { props: { action: 'reboot' } },
  'images/downloads/ImportDialog': { inputs: { Input: typing('https://host/sample') } },
  'pools/CreatePool': { inputs: { DiskFields: ({ onChange }) => onChange({ type: 'disk', disk: SAMPLE_ID }) } },
  'projects/TransferDialog': { props: { kind: 'vms', items: [vm] } },
  'sites/CodeDialog': { props: { preset: { role: null, replicas: null } } },
  'vms/create/VmCreatePage': {
    inputs: { GeneralSection: ({ form }) => form.dispatch({ type: 'set', values: { name: 'new', isoId: SAMPLE_ID } }) },
  },
  'vms/guest/GuestAccess': { props: { vm } },
  'vms/guest/RunCommand': { props: { vm } },
  'vms/folders/FolderDialogs': { props: { actions: { folders: [] } } },
  'vms/hardware/ChangeBus': disk,
  'vms/hardware/DetachDisk': disk,
  'vms/hardware/LimitDisk': disk,
  'vms/hardware/EditNic': { props: { nic: vm.config.nics[0] } },
  'vms/import/ImportVmDialog': {
    props: { exported: { url: 'https://host/sample', descriptor: {}, preview: sample('ImportPreview') } },
  },
  'vms/move/MigrateToSite': ofVms,
}

/** The files whose forms send no request here, by the reason why that is acceptable. */
export const WITHOUT_REQUEST = Object.values({
  'frames of other forms': [
    'BulkDelete',
    'BulkToPool',
    'EditDialog',
    'alerts/ItemDialog',
    'host-networks/ChangePanel',
    'hosts/security/SecretDialog',
    'settings/providers/ProviderCard',
    'vms/guest/GuestDialog',
    'vms/hardware/SettingRow',
  ],
  'they edit a resource, and begin with its current values': [
    'hosts/hardware/VirtualFunctions',
    'hosts/netboot/ServingCard',
    'security-groups/AddressesDialog',
    'usage/ProjectQuota',
    'vms/hardware/CdromCard',
  ],
  'they send only what the user enters': [
    'account/ProfileTab',
    'hosts/terminal/TerminalTab',
    'hosts/updates/NewUpdate',
    'images/uploads/UploadDialog',
    'vms/guest/GuestFiles',
    'pools/PoolKeys',
    'vms/windows/WindowsSetupNotice',
    'vmware/source/SourceDialog',
  ],
  'it changes nothing in the service': ['vmware/assessment/AssumptionsDialog'],
  'it writes a whole answer file in several steps': ['install/InstallForm'],
}).flat()

const REQUIRED = 'A request that has none of its alternatives is refused.'
const SAME_RULE = 'The service derives the same value from the resource.'

/** The differences that are accepted, each with its reason. Any other one fails the test, and so does a stale one. */
export const EXPLAINED: Record<string, Record<string, string>> = {
  'backups/RestoreDialog': {
    'restoreBackup disconnected true, without a default': SAME_RULE,
    'restoreBackup identity "copy", without a default': SAME_RULE,
  },
  'backups/jobs/JobDialog': { 'createBackupJob allVms true, by default false': REQUIRED },
  'backups/standby/FailOverDialog': {
    'failOverToStandbyVm update false, without a default':
      'This standby cannot be updated. The dialog says so, and the service refuses instead of using older data.',
  },
  'hosts/MaintenanceDialog': {
    'enterHostMaintenance maxShutdowns "0", without a default':
      'It is the number in the preview that the user has seen.',
  },
  'projects/ProjectDialog': {
    'createProject addressRange "10.192.0.0/20", by default null':
      'A range that a script has not chosen would refuse the networks of its members much later.',
  },
  'recovery/RunDialogs': {
    'testRecoveryPlan minutes 30, by default 0':
      'The time is for a user who looks at the VMs. A script would only wait.',
  },
  'security-groups/MandatoryGroupDialog': {
    'createSecurityGroup projectId "00000000-0000-7000-8000-000000000001", without a default': SAME_RULE,
  },
  'settings/CreateToken': {
    'createToken expiresInDays 90, by default null':
      'An expiry that a script has not chosen would stop it months later.',
  },
  'vms/create/VmCreatePage': {
    'createVm disks[].sizeGiB 20, without a default': REQUIRED,
    'createVm firmware "uefi", without a default': SAME_RULE,
    'createVm hardwareVirtualisation true, without a default': SAME_RULE,
    'createVm start true, by default false': 'The user chooses between two buttons, and this one is Create and start.',
  },
  'vms/hardware/AddDisk': { 'addVmDisk sizeGiB 20, without a default': REQUIRED },
  'vms/move/MoveToHost': { 'migrateVm live true, without a default': SAME_RULE },
}
