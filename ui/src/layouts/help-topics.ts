/** The page of the manual for each section of the UI. */
export const HELP_TOPICS: Readonly<Record<string, string>> = {
  alerts: 'alerts',
  monitoring: 'monitoring',
  vms: 'virtual-machines',
  snapshots: 'snapshots',
  backups: 'backup',
  images: 'images',
  volumes: 'storage',
  networks: 'networks',
  cluster: 'clusters',
  hosts: 'maintenance',
  'host-networks': 'host-networks',
  pools: 'storage-pools',
  settings: 'accounts',
}
