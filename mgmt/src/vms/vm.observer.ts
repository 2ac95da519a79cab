import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { mapInSlices } from '../core/lib/in-slices.ts'
import type { StreamSpec, Worker, Workers } from '../core/workers/workers.ts'
import { NOT_RESPONDING } from './libvirt/silence.rules.ts'
import type { ObservedVm, VmDriver } from './vm.driver.ts'

/** Interval of a full refresh, in case an event was lost. */
const REFRESH_MS = 5 * 60_000
/** On a slow host, the driver reports that it follows events a moment too early, so everything is read twice. */
const SECOND_READ_MS = 10_000
/** Events of a VM arrive in bursts; those within this time are handled by one refresh. */
const DEBOUNCE_MS = 25
/** Delay before the next attempt when the hypervisor does not respond. */
const RETRY_MS = 3_000
/** The event stream ends with each restart of the hypervisor's service, which takes only a moment. */
const RECONNECT = { retryMs: 250, maxRetryMs: 10_000 }

export type ChangeListener = (id: string | undefined) => void

/** The state of all VMs in the hypervisor, kept up to date by its events. */
export interface VmObserver {
  /** False until the first refresh, and while the hypervisor does not respond. */
  readonly known: boolean
  /** A single VM that does not respond keeps what was last known about it, with the power state `unknown`. */
  get(id: string): ObservedVm | undefined
  all(): Iterable<ObservedVm>
  /** Increases whenever one of them changes. */
  version(): number
  /** Refreshes one VM now. */
  refresh(id: string): Promise<ObservedVm | undefined>
  /** Resolves with true as soon as `condition` holds for the VM, with false after `ms` milliseconds. */
  until(
    id: string,
    condition: (vm: ObservedVm | undefined) => boolean,
    ms: number,
    signal: AbortSignal,
  ): Promise<boolean>
  /** Resolves when the hypervisor has responded; never if the service stops before. */
  whenKnown(): Promise<void>
  /** `onChange` is called when a VM was changed, added or removed; with undefined when all may have changed. */
  start(onChange: ChangeListener): Promise<void>
}

export function createObserver(driver: VmDriver, workers: Workers): VmObserver {
  const seen = new Map<string, ObservedVm>()
  const waiting = new Set<() => void>()
  const changedIds = new Set<string>()
  /**
   * Refreshes overlap and may finish in another order than they began, so the result of an older one is ignored. The
   * number of the last applied refresh by VM; removed VMs are included, because an old result would restore them.
   */
  const refreshOf = new Map<string, number>()
  let onChange: ChangeListener = () => {}
  let refreshes = 0
  let version = 0
  let known = false
  let hasReconnected = false
  let readingAll: Worker | undefined

  const notify = (id: string | undefined) => {
    // A read may end after the service has stopped.
    if (!workers.signal.aborted) onChange(id)
    for (const check of waiting) check()
  }
  const note = (id: string, vm: ObservedVm | undefined, sequence: number) => {
    if ((refreshOf.get(id) ?? 0) > sequence) return
    refreshOf.set(id, sequence)
    if (isDeepStrictEqual(seen.get(id), vm)) return
    if (vm === undefined) seen.delete(id)
    else seen.set(id, vm)
    version += 1
    notify(id)
  }
  const markUnknown = (error: unknown): never => {
    if (known) {
      known = false
      notify(undefined)
    }
    throw error
  }
  const readAll = async () => {
    const sequence = ++refreshes
    const vms = await driver.list().catch(markUnknown)
    const wasKnown = known
    known = true
    const ids = new Set(vms.map(vm => vm.id))
    for (const id of [...seen.keys()]) if (!ids.has(id)) note(id, undefined, sequence)
    // Until all are noted for the first time, the others would count as off.
    await mapInSlices(vms, wasKnown ? 250 : Number.POSITIVE_INFINITY, vm => {
      // The list does not wait for a VM that is merely slow, so a read of its own decides.
      if (vm.power === 'unknown') refreshSoon(vm.id)
      if (vm.power !== 'unknown' || !wasKnown || !seen.has(vm.id)) note(vm.id, vm, sequence)
    })
    if (!wasKnown) notify(undefined)
  }
  const read = async (id: string) => {
    const sequence = ++refreshes
    const vm = await driver.get(id)
    note(id, vm, sequence)
    return vm
  }
  const readingChanged = workers.addKeyed('vm-changes', {
    title: 'Reading the state of changed VMs',
    retryMs: RETRY_MS,
    mayHang: true,
    async run(id, { signal, again }) {
      await delay(DEBOUNCE_MS, undefined, { signal })
      if (!changedIds.delete(id)) return
      const sequence = ++refreshes
      await read(id).catch(error => {
        const last = seen.get(id)
        changedIds.add(id)
        if (last?.power === 'unknown') return again(RETRY_MS)
        if (last !== undefined) note(id, { ...last, ...NOT_RESPONDING }, sequence)
        // Finds out whether the whole hypervisor is affected.
        readingAll?.wake()
        throw error
      })
    },
  })
  const refreshSoon = (id: string) => {
    changedIds.add(id)
    readingChanged.wake(id)
  }
  const refresh = async (id: string) => {
    // Events until now need no refresh of their own.
    const isChanged = changedIds.delete(id)
    try {
      return await read(id)
    } catch (error) {
      if (isChanged) refreshSoon(id)
      throw error
    }
  }
  const follow: StreamSpec['run'] = async ({ signal, connected }) => {
    try {
      for await (const event of driver.events(signal)) {
        if (event.type === 'changed') {
          refreshSoon(event.id)
          continue
        }
        connected()
        hasReconnected = true
        readingAll?.wake()
      }
    } finally {
      // Only a read can tell whether the hypervisor still responds.
      readingAll?.wake()
    }
  }

  return {
    get known() {
      return known
    },
    get: id => seen.get(id),
    all: () => seen.values(),
    version: () => version,
    refresh,

    async until(id, condition, ms, signal) {
      signal.throwIfAborted()
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const check = () => {
        if (known && condition(seen.get(id))) resolve(true)
      }
      const deadline = setTimeout(() => resolve(false), ms)
      const stop = () => resolve(false)
      signal.addEventListener('abort', stop, { once: true })
      waiting.add(check)
      check()
      try {
        return await promise
      } finally {
        clearTimeout(deadline)
        waiting.delete(check)
        signal.removeEventListener('abort', stop)
        signal.throwIfAborted()
      }
    },

    whenKnown() {
      const { promise, resolve } = Promise.withResolvers<void>()
      const check = () => {
        if (!known) return
        waiting.delete(check)
        resolve()
      }
      waiting.add(check)
      check()
      return promise
    },

    async start(listener) {
      onChange = listener
      readingAll = workers.add('vm-states', {
        title: 'Reading the state of all VMs',
        everyMs: REFRESH_MS,
        retryMs: RETRY_MS,
        maxRetryMs: RETRY_MS,
        mayHang: true,
        async run({ again }) {
          const needsSecondRead = hasReconnected
          hasReconnected = false
          await readAll()
          if (needsSecondRead) again(SECOND_READ_MS)
        },
      })
      // The first refresh is awaited, but an unresponsive hypervisor must not prevent the service from starting.
      await readingAll.run().catch(() => {})
      workers.addStream('vm-events', { title: 'Following the events of VMs', ...RECONNECT, run: follow })
    },
  }
}
