import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { allSteps, oneByOne } from '../../core/lib/together.ts'
import { type Book, reservationsIn } from '../addresses/book.rules.ts'
import type { Claimant, ClaimingVm } from '../overlay/claims.rules.ts'
import { type Shares, sendersOf, shareOf, sharesOf } from './connections/connections.rules.ts'
import { type IsolationFindings, limitedIn } from './findings.rules.ts'
import type { IsolationDriver } from './isolation.driver.ts'
import { type BlockedAddress, blockedAddresses } from './ports/blocked.rules.ts'
import { checkOwners } from './ports/owners.rules.ts'
import { type BridgePlan, planPorts } from './ports/ports.plan.ts'
import {
  type ClosedNetwork,
  closedNetworks,
  closedSubnets,
  isOutOfReach,
  undecidedProjects,
} from './reach/reach.rules.ts'
import { allowsMacSpoofing, type Scene } from './scene.rules.ts'
import { type Networks, sceneStore } from './scene.store.ts'

/** Open vSwitch and OVN drop the checks of a bridge when they restart. */
const REPAIR_MS = 5_000
const PRESSURE_MS = 1_000
/** Each plan reads all VMs, which may change at any rate. A new port does not wait for this. */
const PAUSE_MS = 200

export type Isolation = ReturnType<typeof createIsolation>

/** Keeps guests from the addresses of other projects, from the site's subnets, and within their share of connections (ADR 218). */
export function createIsolation(core: Core, driver: IsolationDriver, networks: Networks) {
  const workers = core.workers.group()
  const records = sceneStore(core, networks)
  /** Undefined before the first run. */
  let scene: Scene | undefined
  let plans: ReadonlyMap<string, BridgePlan> = new Map()
  let closed: readonly ClosedNetwork[] = []
  let shares: Shares | undefined
  let isOutdated = true
  /** What changes without an event, as of the last plan. */
  let surroundings = ''

  const hasGuests = () => plans.size > 0

  const plan = async () => {
    const observed = await driver.observe()
    const current = JSON.stringify([observed, networks.infrastructure().members])
    if (scene !== undefined && !isOutdated && current === surroundings) return scene
    isOutdated = false
    surroundings = ''
    scene = { ...(await records.read()), ...observed }
    plans = planPorts(scene)
    closed = closedNetworks(scene)
    surroundings = current
    return scene
  }

  const connections = workers.add('guest-connections', {
    title: 'Limiting the connections of guests',
    when: hasGuests,
    async run() {
      if (scene === undefined) return
      shares = sharesOf(await driver.connectionTable(), scene.ports.length, shares?.pressure ?? 'normal')
      await driver.limitConnections(shares, sendersOf(scene))
    },
  })

  const worker = workers.add('guest-isolation', {
    title: 'Limiting the addresses and the reach of guests',
    async run() {
      const current = await plan()
      connections.wake()
      await allSteps(
        () => driver.checkPorts(plans),
        () => driver.limitReach(closed, closedSubnets(current)),
        () =>
          oneByOne(
            current.networks.filter(({ config }) => config.type === 'nat'),
            each => networks.reserve(each.id, reservationsIn(current, each)),
          ),
      )
    },
  })
  const update = () => {
    isOutdated = true
    worker.wake()
  }
  /** A failure is the worker's to report. */
  const updateNow = async () => {
    isOutdated = true
    await worker.run().catch(() => {})
  }

  const blocked = async (): Promise<BlockedAddress[]> => {
    const found = [...plans].map(async ([bridge, own]) => blockedAddresses(own, await driver.refusals(bridge)))
    return (await Promise.all(found)).flat()
  }

  return {
    /** Before any VM starts. */
    async start(): Promise<void> {
      await workers
        .add('isolation-exceptions', {
          title: 'Recording which adapters and projects are from an earlier version',
          everyMs: REPAIR_MS,
          when: () => scene?.newestEarlierId === undefined,
          run: records.noteEarlier,
        })
        .run()
        .catch(() => {})
      await updateNow()
      const title = 'Following the networks of guests'
      // Leases come as events of their networks.
      const changes = workers.add('isolation-changes', { title, on: ['networks'], pauseMs: PAUSE_MS, run: update })
      const changed = () => {
        isOutdated = true
        changes.wake()
      }
      await records.follow(changed, { signal: workers.signal, log: core.log })
      workers.add('isolation-repair', { title, everyMs: REPAIR_MS, when: hasGuests, run: () => worker.wake() })
      workers.add('connection-table', {
        title: 'Watching the table of connections',
        everyMs: PRESSURE_MS,
        when: hasGuests,
        async run() {
          const before = shares?.pressure ?? 'normal'
          if (sharesOf(await driver.connectionTable(), 1, before).pressure !== before) connections.wake()
        },
      })
      const run = driver.watchPorts?.(() => worker.wake())
      if (run) workers.addStream('switch-ports', { title: 'Watching the ports of the switch', run })
    },
    close: () => workers.close(),

    /** Resolves when the ports that exist now are checked. Never rejects. */
    async awaitChecked(): Promise<void> {
      if (driver.watchPorts) await updateNow()
    },

    checkAddresses({ networkId, mac, addresses = [] }: Claimant, vm: ClaimingVm): void {
      if (scene) checkOwners(scene, { networkId, mac, declared: addresses, projectId: projectIdOf(vm) })
    },

    book: async (): Promise<Book> => ({ ...(await records.read()), interfaces: scene?.interfaces ?? [] }),

    /** The adapters that have the exception. None before it can be stored, when earlier versions may be listening. */
    async exemptAdapterIds(): Promise<Set<string>> {
      if (isOutdated) await updateNow()
      const current = scene
      if (current?.newestEarlierId === undefined) return new Set()
      return new Set(current.adapters.flatMap(adapter => (allowsMacSpoofing(current, adapter) ? adapter.id : [])))
    },

    blocked,

    isOutOfReach: (adapterId: string, address: string, isDns: boolean): boolean =>
      scene !== undefined && isOutOfReach(scene, adapterId, address, isDns),

    async findings(): Promise<IsolationFindings | undefined> {
      const current = scene
      if (current === undefined || !hasGuests()) return undefined
      const use = await driver.connectionTable()
      // No one can have reached a limit that all of them together have not.
      const atLimit = use.count < shareOf(use) ? [] : await driver.atLimit()
      return {
        vms: current.vms,
        blocked: await blocked(),
        table: { ...use, share: shareOf(use), pressure: shares?.pressure ?? 'normal' },
        limited: limitedIn(current, atLimit),
      }
    },

    /** The projects that still reach all subnets of the site, once an administrator can change that. */
    undecidedProjects: () => (scene?.newestEarlierId === undefined ? [] : undecidedProjects(scene)),
  }
}
