/**
 * The folders and files that each file of system tests is about. Their content and imports are what the test covers,
 * besides the image itself (tests/lib/sources.ts): `make test` skips a test that has passed when none of that has
 * changed since. The UI is covered by browser tests and `appliance.test.ts`: the others use the API where possible.
 */
export const COVERS: Readonly<Record<string, readonly string[]>> = {
  'appliance.test.ts': ['installer', 'mgmt', 'pxe', 'ui'],
  'bios.test.ts': [],
  'cluster.test.ts': ['mgmt/src/cluster', 'mgmt/src/core'],
  'ceph.test.ts': ['image/extensions', 'mgmt/src/host/extensions', 'mgmt/src/storage', 'mgmt/src/system'],
  'ceph-hosts.test.ts': [
    'image/extensions',
    'mgmt/src/cluster',
    'mgmt/src/core',
    'mgmt/src/host/extensions',
    'mgmt/src/storage/types/ceph',
  ],
  'ceph-lost-host.test.ts': ['image/extensions', 'mgmt/src/cluster', 'mgmt/src/core', 'mgmt/src/storage/types/ceph'],
  'ceph-update.test.ts': ['image/extensions', 'mgmt/src/host/extensions', 'mgmt/src/host/updates'],
  'console.test.ts': [
    'mgmt/src/host/menu',
    'mgmt/src/host/management',
    'mgmt/src/host/security',
    'mgmt/src/host/support',
    'mgmt/src/host/updates',
    'mgmt/src/storage/storage.found.ts',
    'mgmt/src/storage/storage.recovery.ts',
  ],
  'copied-iso.test.ts': ['installer'],
  'damage.test.ts': ['mgmt/src/host/health', 'mgmt/src/storage'],
  'encrypted-pools.test.ts': ['mgmt/src/host/disks', 'mgmt/src/storage'],
  'encryption.test.ts': ['installer', 'mgmt/src/host/security'],
  'guest-proof.test.ts': ['mgmt/src/vms', 'tests/fixtures'],
  'guests.test.ts': ['mgmt/src/core', 'mgmt/src/network', 'mgmt/src/storage', 'mgmt/src/vms', 'tests/fixtures'],
  'high-availability.test.ts': ['mgmt/src/cluster', 'mgmt/src/storage/types/nfs', 'mgmt/src/vms'],
  'hardware.test.ts': ['mgmt/src/host/hardware', 'mgmt/src/host/menu'],
  'install.test.ts': ['installer'],
  'live-migration.test.ts': ['mgmt/src/cluster/peers', 'mgmt/src/vms'],
  'live.test.ts': ['installer', 'mgmt/src/host/installation', 'mgmt/src/host/menu'],
  'live-install.test.ts': ['installer', 'mgmt/src/host/installation', 'ui/src/pages/install'],
  'mirror.test.ts': ['installer', 'mgmt/src/host/mirror', 'mgmt/src/host/security'],
  'netboot.test.ts': ['installer', 'pxe'],
  'netboot-host.test.ts': ['installer', 'pxe', 'mgmt/src/host/network-boot', 'mgmt/src/host/support'],
  'network-storage.test.ts': ['mgmt/src/host/iscsi', 'mgmt/src/storage', 'mgmt/src/vms'],
  'overlay.test.ts': ['mgmt/src/network', 'mgmt/src/vms/migration'],
  'passthrough.test.ts': ['mgmt/src/host/hardware', 'mgmt/src/vms'],
  'pool-crash.test.ts': ['mgmt/src/core', 'mgmt/src/host/disks', 'mgmt/src/host/iscsi', 'mgmt/src/storage'],
  'pool-types.test.ts': ['mgmt/src/host/disks', 'mgmt/src/host/iscsi', 'mgmt/src/storage', 'ui/src/pages/pools'],
  'rolling-restart.test.ts': ['mgmt/src/cluster', 'mgmt/src/host/maintenance', 'mgmt/src/host/overview'],
  'shared-disk.test.ts': ['mgmt/src/cluster', 'mgmt/src/host/iscsi', 'mgmt/src/storage', 'mgmt/src/vms/migration'],
  'storage-crash.test.ts': ['mgmt/src/core', 'mgmt/src/storage'],
  'three-hosts.test.ts': ['mgmt/src/cluster', 'mgmt/src/core', 'mgmt/src/host/updates', 'mgmt/src/vms/migration'],
  'trouble.test.ts': ['mgmt/src'],
  'update.test.ts': ['mgmt/src/host/changes', 'mgmt/src/host/firewall', 'mgmt/src/host/updates'],
  'update-usb.test.ts': ['mgmt/src/host/menu', 'mgmt/src/host/updates'],
  'vm-crash.test.ts': ['mgmt/src/core', 'mgmt/src/storage', 'mgmt/src/vms'],
}

const INSTALLING = ['copied-iso', 'encryption', 'install', 'live', 'live-install', 'mirror', 'netboot', 'netboot-host']

/**
 * Files of the image that belong to one feature, with the tests about it. The others do not cover them:
 * `appliance.test.ts` shows that a host boots with them, and that no unit fails.
 */
export const OF_A_FEATURE: readonly (readonly [files: RegExp, tests: readonly string[]])[] = [
  [/\/limiquantix-(etcd|serf)\.service$/, ['cluster', 'three-hosts', 'trouble']],
  [/\/(limiquantix-guard\.service|guard)$/, ['high-availability']],
  [/\/limiquantix-ovn-/, ['overlay']],
  [/\/limiquantix-netboot-server\.service$/, ['netboot-host']],
  [/\/(limiquantix-netboot\.service|netboot\.sh)$/, ['netboot', 'netboot-host']],
  [/\/limiquantix-install/, INSTALLING],
  [/\/(mdadm\.conf|limiquantix-md\.conf|assemble-mirror|mirror|limiquantix-(assemble-)?mirror[^/]*)$/, INSTALLING],
  [/\/(limiquantix-keys@\.service|change-keys)$/, ['encryption', 'mirror']],
  [/\/(limiquantix-enrol-keys\.service|enrol-keys)$/, ['console']],
  [/\/(iscsid\.conf|multipath\.conf|lvm\.conf|nfs-check)$/, ['guests']],
  [/\/(limiquantix-dhcp@\.service|dhcp-checksums|apparmor\/guest)$/, ['cluster', 'guests', 'trouble']],
  [/\/limiquantix-smart@\.service$/, ['hardware']],
]

/** The first path of a new user: `make test` never skips it. */
export const ALWAYS: readonly string[] = ['appliance.test.ts']
