import type { SupportData } from '../../core/api/ports.ts'

/** Data from the machine itself. The driver has a command or file for each. */
export const SOURCES = [
  'journal-of-this-boot',
  'journal-of-the-boot-before',
  'kernel-crashes',
  'release',
  'units',
  'disks',
  'file-systems',
  'memory',
  'processors',
  'modules',
  'addresses',
  'routes',
  'name-servers',
  'switches',
  'firewall',
  'domains',
  'domain-definitions',
  'qemu-logs',
] as const
export type Source = (typeof SOURCES)[number]

export type BundleItem = { file: string } & ({ source: Source } | { name: string; read: SupportData[string] })

const MACHINE: Record<Source, string> = {
  'journal-of-this-boot': 'journal/this-boot.log',
  'journal-of-the-boot-before': 'journal/boot-before.log',
  'kernel-crashes': 'journal/pstore.log',
  release: 'system/os-release.txt',
  units: 'system/units.txt',
  disks: 'system/disks.json',
  'file-systems': 'system/file-systems.txt',
  memory: 'system/memory.txt',
  processors: 'system/processors.txt',
  modules: 'system/modules.txt',
  addresses: 'network/addresses.json',
  routes: 'network/routes.json',
  'name-servers': 'network/name-servers.txt',
  switches: 'network/openvswitch.txt',
  firewall: 'network/nftables.txt',
  domains: 'libvirt/domains.txt',
  'domain-definitions': 'libvirt/definitions.xml',
  'qemu-logs': 'libvirt/qemu.log',
}

/**
 * The content of a bundle: data from the machine and from features. Nothing else is ever collected: no file of the
 * state directory (passwords, tokens, sessions, keys, the setup code), no audit record, no environment. Additions have
 * to be free of secrets.
 */
export const bundlePlan = (data: SupportData): BundleItem[] => [
  ...Object.entries(data).map(([name, read]) => ({ file: `service/${name}.json`, name, read })),
  ...SOURCES.map(source => ({ file: MACHINE[source], source })),
]
