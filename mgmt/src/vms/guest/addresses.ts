import type { Workers } from '../../core/workers/workers.ts'
import type { VmDriver } from '../vm.driver.ts'
import { reachableAddresses } from './addresses.rules.ts'
import { Interfaces, interfacesOf } from './agent.parse.ts'
import type { Ask } from './agent.ts'

/** Interval of the queries: addresses seldom change, and only the guest knows those that did not come from DHCP. */
const INTERVAL_MS = 60_000
/** Guests queried at a time: those that hang must not delay all others. */
const MAX_CONCURRENT = 4

export interface GuestAddresses {
  of(vmId: string): readonly string[]
  /** Queries the agents of all running VMs once. */
  refresh(): Promise<void>
  start(): void
}

export interface Guests {
  agentOf(vmId: string): Ask
  /** This host's running VMs. */
  runningIds(): string[]
  configOf(vmId: string): { nics: readonly { mac: string }[] } | undefined
  /** Called for a VM whose addresses have changed. */
  notifyUpdated(vmId: string): void
}

/** The addresses of guests, as reported by their agents. */
export function createGuestAddresses(
  workers: Pick<Workers, 'add' | 'signal'>,
  driver: Pick<VmDriver, 'connectedAgents'>,
  guests: Guests,
): GuestAddresses {
  const known = new Map<string, string[]>()
  const note = (vmId: string, addresses: string[]) => {
    if (addresses.join() === (known.get(vmId) ?? []).join()) return
    known.set(vmId, addresses)
    guests.notifyUpdated(vmId)
  }
  const ask = async (vmId: string) => {
    // A guest may hang or lie, which is no failure of the host.
    const replies = await guests
      .agentOf(vmId)('guest-network-get-interfaces', Interfaces)
      .catch(() => [])
    note(vmId, reachableAddresses(interfacesOf(replies), guests.configOf(vmId)?.nics ?? []))
  }
  const refresh = async () => {
    const running = new Set(guests.runningIds())
    for (const vmId of known.keys()) if (!running.has(vmId)) known.delete(vmId)
    if (running.size === 0) return
    const connected = running.intersection(new Set(await driver.connectedAgents()))
    for (const vmId of running.difference(connected)) note(vmId, [])
    const waiting = connected.values()
    const askInTurn = async () => {
      for (const vmId of waiting) if (!workers.signal.aborted) await ask(vmId)
    }
    await Promise.all(Array.from({ length: MAX_CONCURRENT }, askInTurn))
  }
  return {
    of: vmId => known.get(vmId) ?? [],
    refresh,
    start() {
      workers.add('guest-addresses', {
        title: 'Asking guests for their IP addresses',
        everyMs: INTERVAL_MS,
        mayHang: true,
        run: refresh,
      })
    },
  }
}
