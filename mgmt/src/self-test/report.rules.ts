import type { Inventory } from '../host/hardware/inventory.schema.ts'
import type { Host } from '../host/overview/host.schema.ts'
import type { MachineFacts } from './self-test.driver.ts'
import type { SelfTestReport, SelfTestResult } from './self-test.schema.ts'

export const reportFileName = ({ startedAt }: SelfTestResult): string =>
  `limiquantix-self-test-${startedAt.slice(0, 19).replace(/[-:]/g, '')}.json`
export const isReportFileName = (name: string): boolean => /^limiquantix-self-test-\d{8}T\d{6}\.json$/.test(name)

const REMOVED = '[removed]'
const IDENTIFIERS = [
  /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/gi,
  /\b\d{1,3}(\.\d{1,3}){3}\b/g,
  // MAC addresses and IPv6 addresses, but no PCI addresses, which have two colons.
  /[0-9a-f:]*::[0-9a-f:]*|\b[0-9a-f]{1,4}(:[0-9a-f]{1,4}){5,}/gi,
  /\benx[0-9a-f]{12}\b/g,
]

/** Messages quote errors, which may contain anything. `names` are removed as whole words. */
export function anonymise(message: string, names: readonly string[]): string {
  const words = names
    .filter(name => name.trim().length > 1)
    .toSorted((a, b) => b.length - a.length)
    .map(name => new RegExp(`(?<!\\w)${name.replace(/\W/g, '\\$&')}(?!\\w)`, 'g'))
  return [...IDENTIFIERS, ...words].reduce((text, pattern) => text.replace(pattern, REMOVED), message)
}

const pick = <T, K extends keyof T>(from: T, ...keys: K[]) => Object.fromEntries(keys.map(key => [key, from[key]]))

/** Lists the fields to include, so that a new field of the inventory stays out. Interface names may contain a MAC address. */
const hardwareOf = ({ state }: Host, inventory: Inventory, facts: MachineFacts) => ({
  ...pick(state, 'kernel', 'virtualisation', 'live', 'memoryBytes'),
  engines: state.hypervisor,
  system: pick(inventory.system, 'vendor', 'product'),
  board: inventory.board && pick(inventory.board, 'vendor', 'product'),
  firmware: pick(inventory.firmware, 'kind', 'vendor', 'version', 'date'),
  bmc: inventory.bmc && pick(inventory.bmc, 'interface', 'version', 'firmware'),
  cpu: { ...pick(state.cpu, 'model', 'sockets', 'cores', 'threads', 'level'), microcode: inventory.microcode },
  ecc: inventory.memory.ecc,
  pci: inventory.pci.map(device => pick(device, 'ids', 'vendor', 'device', 'kind', 'driver', 'iommuGroup')),
  nics: inventory.nics.map(nic => pick(nic, 'driver', 'firmware', 'up', 'speedMbps')),
  disks: inventory.disks.map(disk => pick(disk, 'name', 'model', 'firmware', 'sizeBytes', 'rotational', 'transport')),
  ...facts,
})

export function reportOf(
  result: SelfTestResult,
  { host, inventory, facts, hostNames }: { host: Host; inventory: Inventory; facts: MachineFacts; hostNames: string[] },
): SelfTestReport {
  const { system, board, chassis, memory, disks } = inventory
  const serials = [system, board, chassis, ...memory.modules, ...disks].flatMap(part => part?.serial ?? [])
  const names = [host.name, ...hostNames, ...serials]
  const checks = result.checks.map(check => ({ ...check, message: anonymise(check.message, names) }))
  return { ...result, checks, hardware: hardwareOf(host, inventory, facts) }
}
