import { paths } from '../util/paths.ts'

/** The page of the manual for each page of the UI. */
const HELP_TOPICS: Readonly<Record<string, string>> = {
  alerts: 'alerts',
  monitoring: 'metrics',
  vms: 'virtual-machines',
  snapshots: 'snapshots',
  schedules: 'schedules',
  backups: 'backup',
  images: 'images',
  volumes: 'volumes',
  networks: 'networks',
  routers: 'routers',
  projects: 'projects',
  cluster: 'clusters',
  sites: 'sites',
  hosts: 'maintenance',
  'host-networks': 'host-networks',
  pools: 'storage-pools',
  'resource-pools': 'resource-pools',
  'security-groups': 'security-groups',
  'network-trace': 'security-groups',
  usage: 'usage',
  tasks: 'timeline',
  timeline: 'timeline',
  audit: 'timeline',
  settings: 'accounts',
  account: 'accounts',
}

/** URL of the help for a page of the UI. */
export const helpFor = (pathname: string): string => paths.help(HELP_TOPICS[pathname.split('/')[1] ?? ''])
