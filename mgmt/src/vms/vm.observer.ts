import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from 'pino'
import type { ObservedVm, VmDriver } from './vm.driver.ts'

/** Interval of a full refresh, in case an event was lost. */
const REFRESH_MS = 5 * 60_000
/** On a slow host, the driver reports that it follows events a moment too early, so everything is read twice. */
const SECOND_READ_MS = 10_000
/** Events of a VM arrive in bursts; those within this time are handled by one refresh. */
const DEBOUNCE_MS = 25
/** Delay before the next attempt when the hypervisor does not respond. */
const RETRY_MS = 3_000

export type ChangeListener = (id: string | undefined) => void

/** The state of all VMs in the hypervisor, kept up to date by its events. */
export interface VmObserver {
  /** False until the first refresh, and while the hypervisor does not respond. */
  readonly known: boolean
  get(id: string): ObservedVm | undefined
  all(): Iterable<ObservedVm>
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
  close(): Promise<void>
}

export function createObserver(driver: VmDriver, log: Logger): VmObserver {
  const seen = new Map<string, ObservedVm>()
  const waiting = new Set<() => void>()
  const closing = new AbortController()
  const changedIds = new Set<string>()
  /**
   * Refreshes overlap and may finish in another order than they began, so the result of an older one is ignored. The
   * number of the last applied refresh by VM; removed VMs are included, because an old result would restore them.
   */
  const refreshOf = new Map<string, number>()
  let onChange: ChangeListener = () => {}
  let looks = 0
  let known = false
  let timer: NodeJS.Timeout | undefined
  let following: Promise<void> = Promise.resolve()

  const notify = (id: string | undefined) => {
    onChange(id)
    for (const look of waiting) look()
  }
  const note = (id: string, vm: ObservedVm | undefined, look: number) => {
    if ((refreshOf.get(id) ?? 0) > look) return
    refreshOf.set(id, look)
    if (isDeepStrictEqual(seen.get(id), vm)) return
    if (vm === undefined) seen.delete(id)
    else seen.set(id, vm)
    notify(id)
  }
  const lost = (error: unknown) => {
    if (closing.signal.aborted) return
    log.warn({ err: error }, 'the hypervisor is not responding')
    if (!known) return
    known = false
    notify(undefined)
  }
  const readAll = async () => {
    const look = ++looks
    const vms = await driver.list()
    const wasKnown = known
    known = true
    const ids = new Set(vms.map(vm => vm.id))
    for (const id of [...seen.keys()]) if (!ids.has(id)) note(id, undefined, look)
    for (const vm of vms) note(vm.id, vm, look)
    if (!wasKnown) notify(undefined)
  }
  const readUntilKnown = async () => {
    while (!closing.signal.aborted) {
      try {
        return await readAll()
      } catch (error) {
        lost(error)
        await delay(RETRY_MS, undefined, { signal: closing.signal }).catch(() => {})
      }
    }
  }
  /** Handles a failed refresh. Without a known state, another read is already in progress. */
  const recover = async (error: unknown) => {
    const wasKnown = known
    lost(error)
    if (wasKnown) await readUntilKnown()
  }
  const read = async (id: string) => {
    const look = ++looks
    const vm = await driver.get(id)
    note(id, vm, look)
    return vm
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
  const refreshSoon = (id: string) => {
    changedIds.add(id)
    timer ??= setTimeout(async () => {
      timer = undefined
      for (const each of [...changedIds]) if (changedIds.delete(each)) await read(each).catch(recover)
    }, DEBOUNCE_MS)
  }
  const follow = async () => {
    for await (const event of driver.events(closing.signal)) {
      if (event.type === 'changed') {
        refreshSoon(event.id)
        continue
      }
      await readUntilKnown()
      clearTimeout(settled)
      settled = setTimeout(() => void readAll().catch(recover), SECOND_READ_MS).unref()
    }
  }
  let settled: NodeJS.Timeout | undefined
  let refreshTimer: NodeJS.Timeout | undefined

  return {
    get known() {
      return known
    },
    get: id => seen.get(id),
    all: () => seen.values(),
    refresh,

    async until(id, condition, ms, signal) {
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const look = () => {
        if (known && condition(seen.get(id))) resolve(true)
      }
      const deadline = setTimeout(() => resolve(false), ms)
      const stop = () => resolve(false)
      signal.addEventListener('abort', stop, { once: true })
      waiting.add(look)
      look()
      try {
        return await promise
      } finally {
        clearTimeout(deadline)
        waiting.delete(look)
        signal.removeEventListener('abort', stop)
        signal.throwIfAborted()
      }
    },

    whenKnown() {
      const { promise, resolve } = Promise.withResolvers<void>()
      const look = () => {
        if (!known) return
        waiting.delete(look)
        resolve()
      }
      waiting.add(look)
      look()
      return promise
    },

    async start(listener) {
      onChange = listener
      // The first refresh is awaited, but an unresponsive hypervisor must not prevent the service from starting.
      await readAll().catch(lost)
      following = follow().catch(error => log.error({ err: error }, 'the event stream of the hypervisor ended'))
      refreshTimer = setInterval(() => void readAll().catch(recover), REFRESH_MS).unref()
    },

    async close() {
      closing.abort()
      clearTimeout(timer)
      clearInterval(refreshTimer)
      await following
      clearTimeout(settled)
    },
  }
}
