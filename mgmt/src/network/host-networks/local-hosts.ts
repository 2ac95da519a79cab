import type { Core, Service } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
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
/** A host with a single link is only read to notice a new management bond, about once a minute. */
const SINGLE_LINK_ROUNDS = 12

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
  { hostId: ownId, log, roles }: Pick<Core, 'hostId' | 'log' | 'roles'>,
  { driver, store, hostIds }: { driver: HostNetworkDriver; store: HostNetworkStore; hostIds(): string[] },
): LocalHosts {
  const inTurn = inTurns()
  const monitor = pathMonitor({ hostId: ownId, log }, driver)
  const closing = new AbortController()
  const applied = new Map<string, Applied>()
  const states = new Map<string, HostNetworkState>()
  const readErrors = new Map<string, unknown>()
  const ended = new Set<string>()
  let current: { trial: Trial; timer: NodeJS.Timeout } | undefined
  let config = NO_HOST_NETWORKS
  let rounds = 0
  let checks: NodeJS.Timeout | undefined

  const noteTrial = (stored: Trial | undefined) => {
    if (stored !== undefined && rounds === 1) ended.add(stored.id)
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
    let failure: string | undefined
    try {
      if (isEmpty(wanted.config) || wanted.hostIds.includes(hostId))
        await driver.apply(hostId, layoutOf(wanted.config, hostId, await driver.observe(hostId)))
      // A host that has joined keeps what it has until its entries are stored, which starts the next round.
      else if (trial === null) await addJoined(hostId)
    } catch (error) {
      failure = reasonOf(error)
      if (failure !== before?.failure && !isEmpty(wanted.config))
        log.warn({ err: error }, 'host networks cannot be configured, trying again')
    }
    applied.set(hostId, { config: wanted.config, trial, failure })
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
    if (closing.signal.aborted) return
    const { value } = await store.get()
    rounds += 1
    noteTrial(value.trial)
    const trial = current?.trial
    config = (trial ?? value).config
    for (const hostId of hostIds()) {
      await converge(hostId, trial ?? value, trial?.id ?? null)
      const canWait = isEmpty(config) && hasSingleLink(states.get(hostId)) && rounds % SINGLE_LINK_ROUNDS !== 0
      if (!canWait || readErrors.has(hostId)) await readState(hostId).catch(error => readErrors.set(hostId, error))
    }
    monitor.update(config, isEmpty(config) ? [] : await store.peersOf(ownId))
  }
  /** Calls that arrive during a round share the next one. */
  let next: Promise<void> | undefined
  const sync = () => {
    next ??= inTurn(() => {
      next = undefined
      return round()
    }).catch(error => log.warn({ err: error }, 'the settings of host networks cannot be read'))
    return next
  }

  const endTrial = async (id: string) => {
    ended.add(id)
    await sync()
  }

  return {
    async start() {
      await sync()
      await store.follow(() => void sync(), { signal: closing.signal, log })
      checks = setInterval(() => void sync(), CHECK_EVERY_MS).unref()
    },
    async close() {
      closing.abort()
      clearInterval(checks)
      await inTurn(async () => clearTimeout(current?.timer))
      await monitor.close()
    },
    paths: monitor.paths,
    inEffect: () => config,
    trial: () => current?.trial,
    endTrial,
    readState: hostId => inTurn(() => readState(hostId)),
    lastState: hostId => states.get(hostId),
    currentState(hostId) {
      if (readErrors.has(hostId)) throw readErrors.get(hostId)
      return states.get(hostId)
    },
  }
}
