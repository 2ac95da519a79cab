/** The contents of the manual: every page of `mgmt/docs/`, by file name, in reading order. */
export const CHAPTERS: readonly { title: string; pages: readonly string[] }[] = [
  {
    title: 'First steps',
    pages: ['getting-started', 'navigation', 'three-host-cluster', 'coming-from-vmware', 'hardware', 'tested'],
  },
  { title: 'Installation', pages: ['installation', 'answers', 'network-boot', 'mirror', 'encryption', 'secure-boot'] },
  {
    title: 'Virtual machines',
    pages: [
      'virtual-machines',
      'cloud-init',
      'import',
      'vm-console',
      'guest-agent',
      'vm-hardware',
      'large-vms',
      'passthrough',
      'snapshots',
      'clones',
      'export',
    ],
  },
  { title: 'Backups', pages: ['backup', 'backup-targets', 'restore'] },
  {
    title: 'Storage',
    pages: [
      'images',
      'storage',
      'storage-pools',
      'local-pools',
      'nfs',
      'iscsi',
      'fibre-channel',
      'shared-disk',
      'ceph',
      'encrypted-pools',
    ],
  },
  {
    title: 'Networking',
    pages: [
      'networks',
      'overlay-networks',
      'host-network',
      'host-networks',
      'cluster-networks',
      'certificates',
      'reverse-proxy',
    ],
  },
  {
    title: 'Clusters',
    pages: [
      'clusters',
      'quorum',
      'witness',
      'high-availability',
      'bmc-fencing',
      'failover-capacity',
      'vm-recovery',
      'live-migration',
      'placement',
    ],
  },
  {
    title: 'Administration',
    pages: ['accounts', 'single-sign-on', 'maintenance', 'updates', 'upgrade-notes', 'time', 'console', 'api'],
  },
  {
    title: 'Monitoring',
    pages: ['alerts', 'notifications', 'monitoring', 'prometheus', 'logs', 'hardware-health', 'troubleshooting'],
  },
]
