import { type Field, type Resource, type Setting, setting } from './model.ts'
import { VM } from './vm.ts'

/** What the OpenAPI document does not say about a resource. A plain kind needs none. */
export interface Exception
  extends Partial<
    Pick<Resource, 'name' | 'description' | 'createPath' | 'idKey' | 'identity' | 'emptiedFirst' | 'holds'>
  > {
  list?: [path: string, key: string]
  without?: string[]
  settings?: Record<string, Partial<Setting>>
  more?: Setting[]
  adapt?(resource: Resource, bodyOf: (path: string) => Field[]): Resource
}

/** Paths that look like resources, with the reason why they are none. */
export const NO_RESOURCES: Record<string, string> = {
  '/account/tokens/{id}': 'belong to the user who is logged in, so a token cannot manage them',
  '/account/ssh-keys': 'a preference of the user who is logged in, which a token cannot use',
  '/backup-targets/{id}/drives/{drive}': 'formats a drive that was just plugged in',
  '/hosts/{id}/interface-tuning': 'a workaround that an administrator tries on one machine, in maintenance mode',
  '/hosts/{id}/kernel': 'takes a reboot, and a confirmation after it',
  '/hosts/{id}/support-bundles/{bundleId}': 'a download',
  '/uploads/{id}': 'the `file` of an image',
  '/import-waves/{id}': 'only exists while VMs are imported',
  '/vmware-sources/{id}': 'only exists while VMs are imported',
  '/vms/{id}/disks/{diskId}': 'the `disks` of a VM',
  '/vms/{id}/nics/{nicId}': 'the `nics` of a VM',
  '/vms/{id}/guest/file': 'data of the guest',
  '/vms/{id}/metrics': 'used between hosts',
}

const PORTALS = { unordered: true, implied: ':3260' }
const ISCSI: Exception = {
  identity: { key: 'target', property: 'target' },
  settings: { portals: PORTALS },
}

export const EXCEPTIONS: Record<string, Exception> = {
  '/backup-jobs/{id}': { settings: { includeSettings: { defaultHasChanged: true } } },
  '/backup-targets/{id}': { settings: { existing: { option: true } } },
  '/certificate': {
    name: 'certificate',
    description: 'the certificate of a host',
    settings: { certificate: { from: ['fingerprint256'] } },
  },
  '/cluster/iscsi/targets/{id}': {
    ...ISCSI,
    name: 'iscsi_target',
    description: 'iSCSI targets of all hosts',
    list: ['/cluster/iscsi', 'targets'],
  },
  '/cluster/members/{id}': { list: ['/cluster', 'members'], identity: { key: 'address', property: 'addresses' } },
  '/cluster/members/{id}/bmc': {
    name: 'bmc',
    list: ['/cluster/bmcs', 'items'],
    idKey: 'hostId',
    settings: { allowUnverified: { option: true } },
  },
  '/cluster/placement-rules/{id}': { name: 'affinity_rule' },
  '/grants/{id}': { settings: { name: { required: true, description: 'identifies the grant' } } },
  '/folders/{id}': { identity: { key: 'name', property: 'name', within: 'parentId' } },
  '/hosts/{id}': { name: 'host', description: 'the name of a host' },
  '/hosts/{id}/hardware/virtual-functions': {
    name: 'host_sriov_device',
    description: 'the number of virtual functions (SR-IOV) of a PCI device',
    list: ['/hosts/{id}/hardware', 'pci'],
    idKey: 'address',
    identity: { key: 'address', property: 'address' },
    // Terraform reserves `count`.
    settings: { count: { name: 'virtual_functions', from: ['virtualFunctions', 'present'] } },
  },
  '/hosts/{id}/iscsi/targets/{targetId}': {
    ...ISCSI,
    name: 'host_iscsi_target',
    description: 'iSCSI targets of one host',
    list: ['/hosts/{id}/iscsi', 'targets'],
    settings: { portals: { ...PORTALS, from: ['portals', 'address'] } },
  },
  '/images/{id}': {
    createPath: '/images/actions/import',
    settings: { url: { required: false } },
    more: [setting('file', 'string', 'a local file to upload, instead of `url`')],
  },
  '/networks/{id}': { settings: { type: { update: false } } },
  '/pools/{id}': {
    holds: 'the pool with what it contains',
    settings: { unlockAutomatically: { option: true }, allowMixedDisks: { option: true } },
  },
  '/replications/{id}': { holds: 'the replica and its recovery points' },
  '/security-groups/{id}': { emptiedFirst: ['vmIds', 'tags'] },
  '/settings/memory': { settings: { limitPercent: { resetsTo: 100 } } },
  '/settings/proxy': { without: ['hasPassword'] },
  '/sites/{id}': {
    settings: { name: { required: true, description: 'identifies the site' }, formerSite: { option: true } },
  },
  '/tokens/{id}': {
    description: 'API tokens',
    without: ['password'],
    more: [
      setting('secret', 'string', 'only known for a token that was created here', { computed: true, issued: true }),
    ],
  },
  '/users/{name}': {
    idKey: 'name',
    settings: {
      password: { action: { path: 'actions/reset-password', key: 'newPassword' } },
      disabled: { default: false },
    },
  },
  '/vms/{id}': VM,
  '/vms/{id}/snapshots/{snapshotId}': {
    name: 'vm_snapshot',
    holds: 'the state that it has saved',
    settings: { quiesce: { option: true } },
  },
  '/vms/{id}/snapshot-schedule': { name: 'vm_snapshot_schedule' },
  '/volumes/{id}': {
    holds: 'its data',
    settings: {
      imageId: { from: ['config', 'sourceImageId'], default: undefined },
      provisioning: { default: undefined, whenAbsent: 'thin' },
      poolId: { action: { path: 'actions/move', key: 'poolId' } },
      sizeBytes: { growsOnly: true },
    },
  },
}
