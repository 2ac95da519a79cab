import type { Core, Service } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { allSteps, oneByOne } from '../../core/lib/together.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { HostNetworkDriver } from './host-network.driver.ts'
import type { Settings, Trial } from './host-network.kind.ts'
import { isEmpty, NO_HOST_NETWORKS } from './host-network.rules.ts'
import type { HostNetworkConfig, HostNetworkState } from './host-network.schema.ts'
import type { HostNetworkStore } from './host-network.store.ts'
import { withJoinedHost } from './joining.rules.ts'
import { layoutOf } from './layout.plan.ts'
import { type PathMonitor, pathMonitor } from './paths/path-monitor.ts'
import { type Applied, stateOf } from './state.rules.ts'

export interface LocalHosts extends Service, Pick<PathMonitor, 'paths'> {
  /** The configuration that is in effect here, confirmed or not. */
  inEffect(): HostNetworkConfig
  /** The pending configuration, unless it has ended on this host. */
  trial(): Trial | undefined
  /** Returns to the confirmed configuration, without the store. */
  endTrial(id: string): Promise<void>
  /** Reads the state of a host now. */
  readState(hostId: string): Promise<HostNetworkState>
  /** The state at the last successful check. */
  lastState(hostId: string): HostNetworkState | undefined
  /** Like `lastState`, but throws the error of a later check. */
  currentState(hostId: string): HostNetworkState | undefined
}

/** A check starts no process, and storage waits while an address is missing after a restart of the switch. */
const CHECK_EVERY_MS = 5_000
/** A host with a single link and no host networks is only read to notice a new management bond. */
const SINGLE_LINK_MS = 60_000

const hasSingleLink = (state: HostNetworkState | undefined) =>
  state?.management.interfaces.length === 1 &&
  state.management.status === 'active' &&
  [state.uplinks, state.networks, state.paths].every(list => list.length === 0)

const reasonOf = (error: unknown) => (error instanceof Error ? error.message : String(error)).split('\n').at(-1) ?? ''

/**
 * Keeps the hosts of this service as the record says. A trial ends by this host's own clock, because it may cut the host
 * off from the cluster, and with a restart of the service or the host.
 */
export function localHosts(
  { hostId: ownId, log, roles, workers: parent }: Pick<Core, 'hostId' | 'log' | 'roles' | 'workers'>,
  { driver, store, hostIds }: { driver: HostNetworkDriver; store: HostNetworkStore; hostIds(): string[] },
): LocalHosts {
  const inTurn = inTurns()
  const workers = parent.group()
  const monitor = pathMonitor({ hostId: ownId, log, workers }, driver)
  const applied = new Map<string, Applied>()
  const states = new Map<string, HostNetworkState>()
  const readErrors = new Map<string, unknown>()
  const ended = new Set<string>()
  let current: { trial: Trial; timer: NodeJS.Timeout } | undefined
  let config = NO_HOST_NETWORKS
  let isStarting = true

  const noteTrial = (stored: Trial | undefined) => {
    if (stored !== undefined && isStarting) ended.add(stored.id)
    isStarting = false
    const trial = stored === undefined || ended.has(stored.id) ? undefined : stored
    if (trial?.id === current?.trial.id) return
    clearTimeout(current?.timer)
    current = trial && { trial, timer: setTimeout(() => void endTrial(trial.id), trial.seconds * 1000).unref() }
  }

  const addJoined = async (hostId: string) => {
    const observed = await driver.observe(hostId)
    // A witness needs neither storage nor migration, and is rarely cabled like the other hosts.
    const extended = (known: HostNetworkConfig) =>
      roles.isWitness(hostId) ? known : withJoinedHost(known, hostId, observed)
    await store.change(stored =>
      stored.hostIds.includes(hostId)
        ? undefined
        : { ...stored, config: extended(stored.config), hostIds: [...stored.hostIds, hostId] },
    )
  }

  const converge = async (hostId: string, wanted: Settings, trial: string | null) => {
    const before = applied.get(hostId)
    const isClean = before !== undefined && isEmpty(before.config) && before.failure === undefined
    if (isEmpty(wanted.config) && isClean) return void applied.set(hostId, { ...before, trial })
    try {
      if (isEmpty(wanted.config) || wanted.hostIds.includes(hostId))
        await driver.apply(hostId, layoutOf(wanted.config, hostId, await driver.observe(hostId)))
      // A host that has joined keeps what it has until its entries are stored, which starts the next round.
      else if (trial === null) await addJoined(hostId)
      applied.set(hostId, { config: wanted.config, trial, failure: undefined })
    } catch (error) {
      applied.set(hostId, { config: wanted.config, trial, failure: reasonOf(error) })
      throw error
    }
  }

  const readState = async (hostId: string) => {
    const tried = applied.get(hostId) ?? { config, trial: null, failure: undefined }
    const failure = tried.failure ?? monitor.failure()
    const paths = hostId === ownId ? monitor.paths() : []
    const state = stateOf({ ...tried, failure }, hostId, await driver.observe(hostId), paths)
    states.set(hostId, state)
    readErrors.delete(hostId)
    return state
  }

  const round = async () => {
    const { value } = await store.get()
    noteTrial(value.trial)
    const trial = current?.trial
    config = (trial ?? value).config
    const check = (hostId: string) =>
      allSteps(
        () => converge(hostId, trial ?? value, trial?.id ?? null),
        () => readState(hostId).catch(error => readErrors.set(hostId, error)),
      )
    const updatePaths = async () => monitor.update(config, isEmpty(config) ? [] : await store.peersOf(ownId))
    await allSteps(() => oneByOne(hostIds(), check), updatePaths)
    if (readErrors.size > 0) throw [...readErrors.values()][0]
  }
  const isSimple = () => isEmpty(config) && hostIds().every(hostId => hasSingleLink(states.get(hostId)))
  let worker: Worker | undefined
  /** Does not wait for a retry, because a change may have to be reverted. */
  const sync = async () => await worker?.run().catch(() => {})

  const endTrial = async (id: string) => {
    ended.add(id)
    await sync()
  }

  return {
    async start() {
      worker = workers.add('host-networks', {
        title: 'Checking and repairing host networks',
        everyMs: CHECK_EVERY_MS,
        keepsRate: true,
        alert: false,
        async run({ again }) {
          await inTurn(round)
          if (isSimple()) again(SINGLE_LINK_MS)
        },
      })
      await sync()
      await store.follow(sync, { signal: workers.signal, log })
    },
    async close() {
      await workers.close()
      await inTurn(async () => clearTimeout(current?.timer))
    },
    paths: monitor.paths,
    inEffect: () => config,
    trial: () => current?.trial,
    endTrial,
    async readState(hostId) {
      const wasSimple = isSimple()
      const state = await inTurn(() => readState(hostId))
      if (wasSimple && !isSimple()) worker?.wake()
      return state
    },
    lastState: hostId => states.get(hostId),
    currentState(hostId) {
      if (readErrors.has(hostId)) throw readErrors.get(hostId)
      return states.get(hostId)
    },
  }
}
