import { isDeepStrictEqual } from 'node:util'
import { inSlices, mapInSlices } from '../../core/lib/in-slices.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { GuestHealth } from '../../model/guest/health.schema.ts'
import type { VmDriver } from '../vm.driver.ts'
import { FileSystems, fileSystemsOf, Interfaces, interfacesOf } from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { clockOffsetOf } from './guest.clock.ts'
import type { Guest } from './guest.schema.ts'
import { fullestOf } from './health.rules.ts'

export const INTERVAL_MS = 60_000
/** No query begins later in a round, so that slow agents do not delay the next one. */
const ROUND_MS = 30_000
/** An agent that took longer is asked after the others. */
const SLOW_MS = 2_000
const MAX_CONCURRENT = 4
const SLICE = 100

export interface GuestReport {
  interfaces: Guest['interfaces']
  health: GuestHealth
}

export interface GuestReports {
  /** Undefined until a running VM has been asked. */
  of(vmId: string): GuestReport | undefined
  /** Queries one agent. False when it does not respond. */
  ask(vmId: string): Promise<boolean>
  /** Queries the agents of all running VMs once. */
  refresh(): Promise<void>
  start(): void
}

export interface Guests {
  agentOf(vmId: string): Ask
  /** This host's running VMs. */
  runningIds(): string[]
  /** Called for a VM whose report has changed. */
  notifyUpdated(vmId: string): void
}

const ABSENT: GuestReport = {
  interfaces: [],
  health: { agent: 'absent', fullestFileSystem: null, clockOffsetSeconds: null },
}

/** The addresses and the health of guests, as reported by their agents. */
export function createGuestReports(
  workers: Pick<Workers, 'add' | 'signal'>,
  driver: Pick<VmDriver, 'connectedAgents'>,
  guests: Guests,
): GuestReports {
  const known = new Map<string, GuestReport>()
  /** When each slow agent was last asked. */
  const slow = new Map<string, number>()
  const note = (vmId: string, report: GuestReport) => {
    if (isDeepStrictEqual(report, known.get(vmId))) return
    known.set(vmId, report)
    guests.notifyUpdated(vmId)
  }

  /** A guest may hang or lie, which is no failure of the host. */
  const read = async (vmId: string): Promise<GuestReport> => {
    const ask = guests.agentOf(vmId)
    const clockOffsetSeconds = await clockOffsetOf(ask).catch(() => null)
    // An agent refuses most commands during a backup, and a full file system does not end with its agent.
    const fullestFileSystem = known.get(vmId)?.health.fullestFileSystem ?? null
    if (clockOffsetSeconds === null)
      return { interfaces: [], health: { agent: 'silent', fullestFileSystem, clockOffsetSeconds } }
    const interfaces = interfacesOf(await ask('guest-network-get-interfaces', Interfaces).catch(() => []))
    const fullest = await ask('guest-get-fsinfo', FileSystems).then(
      replies => fullestOf(fileSystemsOf(replies)),
      () => fullestFileSystem,
    )
    return { interfaces, health: { agent: 'responding', fullestFileSystem: fullest, clockOffsetSeconds } }
  }
  const ask = async (vmId: string) => {
    const began = performance.now()
    const report = await read(vmId)
    if (performance.now() - began > SLOW_MS) slow.set(vmId, began)
    else slow.delete(vmId)
    note(vmId, report)
    return report.health.agent === 'responding'
  }

  const refresh = async () => {
    const running = new Set(guests.runningIds())
    for (const all of [known, slow]) for (const vmId of all.keys()) if (!running.has(vmId)) all.delete(vmId)
    if (running.size === 0) return
    const connected = running.intersection(new Set(await driver.connectedAgents()))
    await mapInSlices(running.difference(connected), SLICE, vmId => note(vmId, ABSENT))
    const fastFirst = [...connected].sort((a, b) => (slow.get(a) ?? 0) - (slow.get(b) ?? 0))
    const waiting = inSlices(fastFirst, SLICE)
    const end = performance.now() + ROUND_MS
    const askInTurn = async () => {
      for await (const vmId of waiting) if (!workers.signal.aborted && performance.now() < end) await ask(vmId)
    }
    await Promise.all(Array.from({ length: MAX_CONCURRENT }, askInTurn))
  }
  return {
    of: vmId => known.get(vmId),
    ask,
    refresh,
    start() {
      workers.add('guest-reports', {
        title: 'Asking guests for their addresses and health',
        everyMs: INTERVAL_MS,
        mayHang: true,
        run: refresh,
      })
    },
  }
}
