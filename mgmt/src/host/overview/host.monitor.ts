import type { MetricsArchive } from '../../core/metrics/archive.ts'
import { History } from '../../core/metrics/history.ts'
import { HOST_SERIES } from '../../core/metrics/series.rules.ts'
import type { HostDriver, HostFacts, HostSample } from './host.driver.ts'
import { type HostPoint, pointBetween } from './host.rules.ts'
import type { Host } from './host.schema.ts'

type Status = Host['state']['status']

/** Samples between two reads of facts that rarely change, such as the list of disks. */
const FACTS_EVERY = 60

/**
 * The known state of one host: facts, network interfaces, and the history of its load. `observe` is called on every
 * tick. A host that does not respond is offline and keeps its last known state.
 */
export class HostMonitor {
  readonly hostId: string
  readonly history: History<(typeof HOST_SERIES)[number]>
  readonly #driver: HostDriver
  #status: Status = 'offline'
  #facts: HostFacts | undefined
  #nics: Host['state']['nics'] = []
  #last: { sample: HostSample; atMs: number } | undefined
  #point: HostPoint | undefined
  #observations = 0

  constructor(hostId: string, driver: HostDriver, metrics: MetricsArchive) {
    this.hostId = hostId
    this.#driver = driver
    this.history = new History(HOST_SERIES, metrics)
  }

  /** The counters of the last sample. */
  get sample(): HostSample | undefined {
    return this.#last?.sample
  }

  get status(): Status {
    return this.#status
  }

  /** Sets the status while the host goes down, and resets it when that failed. */
  setStatus(status: Status): void {
    this.#status = status
  }

  /** Reads the host's state. Resolves with the reason when it did not respond. */
  async observe(nowMs: number): Promise<Error | undefined> {
    try {
      const due = this.#facts === undefined || this.#status === 'offline' || this.#observations % FACTS_EVERY === 0
      if (due) this.#facts = await this.#driver.facts(this.hostId)
      this.#nics = await this.#driver.nics(this.hostId)
      this.#record(await this.#driver.sample(this.hostId), nowMs)
      this.#observations += 1
      if (this.#status === 'offline') this.#status = 'online'
      return undefined
    } catch (error) {
      this.#status = 'offline'
      this.#last = undefined
      return error instanceof Error ? error : new Error(String(error))
    }
  }

  /** Whether its processors support virtualisation; undefined until the host has responded once. */
  get hardwareVirtualisation(): boolean | undefined {
    return this.#facts?.hardwareVirtualisation
  }

  /** The state without the parts of other features; undefined until the host has responded once. */
  state(): Omit<Host['state'], 'vms' | 'virtualisation' | 'maintenance' | 'role'> | undefined {
    if (this.#facts === undefined) return undefined
    return {
      status: this.#status,
      ...this.#facts,
      addresses: this.#nics.flatMap(nic => nic.addresses),
      nics: this.#nics,
      usage: {
        cpuPercent: this.#point?.cpuPercent ?? 0,
        memoryUsedBytes: this.#last?.sample.memoryUsedBytes ?? 0,
        loadAverage: this.#last?.sample.loadAverage ?? [],
      },
    }
  }

  #record(sample: HostSample, nowMs: number): void {
    const last = this.#last
    this.#last = { sample, atMs: nowMs }
    if (last === undefined || nowMs <= last.atMs) return
    this.#point = pointBetween(last.sample, sample, (nowMs - last.atMs) / 1000)
    this.history.add(Math.round(nowMs / 1000), new Map([[this.hostId, this.#point]]))
  }
}
