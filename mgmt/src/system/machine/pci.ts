import { readdir, readFile, realpath } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'

export interface PciUse {
  /** The IOMMU group: devices that must be passed through together; null without an IOMMU. */
  iommuGroup: number | null
  /** What the host needs the device for, such as `sda` or `enp1s0`. */
  usedBy: string | null
}

const list = (path: string): Promise<string[]> => readdir(path).catch(() => [])
const read = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '')

/**
 * The paths of a device. NVMe disks that could have several controllers, as in most servers, are not below the PCI
 * device, but in a folder of their own that links to their controllers.
 */
async function placesOf(path: string): Promise<string[]> {
  const [subsystem] = /^.*\/nvme-subsys\d+(?=\/)/.exec(path) ?? []
  if (subsystem === undefined) return [path]
  const controllers = (await list(subsystem)).filter(name => /^nvme\d+$/.test(name))
  return await Promise.all(controllers.map(name => realpath(join(subsystem, name)).catch(() => '')))
}

/**
 * Disks with partitions, a file system or devices on top of them, and network interfaces with a bridge or an address.
 */
async function usedInterfaces(root: string): Promise<{ places: string[]; name: string }[]> {
  const mounted = new Set((await read('/proc/self/mounts')).split('\n').map(line => line.split(' ', 1)[0]))
  const isDiskUsed = async (path: string, name: string) =>
    mounted.has(`/dev/${name}`) ||
    (await read(join(path, 'partition'))) !== '' ||
    (await list(join(path, 'holders'))).length > 0
  const isPortUsed = async (path: string, name: string) =>
    (networkInterfaces()[name] ?? []).length > 0 || (await realpath(join(path, 'master')).catch(() => '')) !== ''
  const kinds = [
    { kind: 'block', isUsed: isDiskUsed },
    { kind: 'net', isUsed: isPortUsed },
  ]
  const found = await Promise.all(
    kinds.map(async ({ kind, isUsed }) => {
      const names = await list(join(root, 'class', kind))
      const paths = await Promise.all(names.map(name => realpath(join(root, 'class', kind, name)).catch(() => '')))
      const used = await Promise.all(names.map((name, index) => isUsed(paths[index] ?? '', name)))
      const places = await Promise.all(paths.map(placesOf))
      return names.flatMap((name, index) => (used[index] ? [{ places: places[index] ?? [], name }] : []))
    }),
  )
  return found.flat()
}

/** Reads whether VMs can have the PCI devices; the result is queried by address, such as `0000:01:00.0`. */
export async function readPciUse(root = '/sys'): Promise<(address: string) => PciUse> {
  const groups = new Map<string, number>()
  for (const group of await list(join(root, 'kernel/iommu_groups'))) {
    for (const address of await list(join(root, 'kernel/iommu_groups', group, 'devices')))
      groups.set(address, Number(group))
  }
  const used = await usedInterfaces(root)
  return address => ({
    iommuGroup: groups.get(address) ?? null,
    usedBy: used.find(({ places }) => places.some(path => path.includes(`/${address}/`)))?.name ?? null,
  })
}
