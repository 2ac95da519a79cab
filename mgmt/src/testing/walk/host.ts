import { join } from 'node:path'
import { expect } from 'vitest'
import { createProtections } from '../../cluster/failover/protection.ts'
import { localResources, whyOnlyOnItsHost } from '../../cluster/peers/other-host.ts'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Worker, Workers } from '../../core/workers/workers.ts'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import { testCore } from '../core.ts'
import { type TestVmsOptions, testVms } from '../vms.ts'
import type { WalkCluster } from './cluster.ts'
import { walkHypervisor } from './hypervisor.ts'

/** The walk runs the rounds itself, so that a step has the same number each time. */
const TIMES = { lockedMs: 0, failingMs: 0, retryMs: 5, pollMs: 5, roundMs: 3_600_000 }

/** The methods of stores, pools and hypervisors that change something. Each call is a step. */
const CHANGES =
  /^(commit|lead|add|merge|rebase|renameBase|remove|removeState|(create|copyTo|delete|grow)Volume|packDisk|deleteUpload|(un)?define|act|start\w*|adjust|changeMedia|(attach|detach|grow|merge|move)Disk|switchDisks|restore|(save|restore)Firmware|sendVm|endSending|expectVm|(resume|stop)Copy|capture|release|keepCheckpoints|link|pull)$/

/** A host with its own store, pool and hypervisor, which runs one real service after another. */
export class WalkHost {
  readonly id = newId()
  readonly name: string
  readonly hostStore = openSqliteStore(':memory:')
  readonly hypervisor = walkHypervisor((id): number | undefined => this.peer.hypervisor.variables.get(id))
  /** The VMs that other hosts restart when this one fails. */
  lease: string[] = []
  /** Called before each step, with the name of its method. */
  beforeStep: ((name: string) => unknown) | undefined
  isUp = false
  private readonly cluster: WalkCluster
  private protections = createProtections(() => {})
  private readonly workers = new Map<string, Worker>()
  private life = new AbortController()
  private current: Awaited<ReturnType<typeof testVms>> | undefined

  constructor(name: string, cluster: WalkCluster) {
    this.name = name
    this.cluster = cluster
  }

  get peer(): WalkHost {
    return this.cluster.hosts.find(host => host !== this) ?? this
  }
  get running() {
    return this.current ?? expect.fail(`the service of ${this.name} is not running`)
  }

  /** Once the service is killed, nothing that it still does has any effect. */
  private mortal<T extends object>(target: T): T {
    const { signal } = this.life
    const step =
      (name: string, change: (...parameters: unknown[]) => unknown) =>
      async (...parameters: unknown[]) => {
        if (!signal.aborted) await this.beforeStep?.(name)
        signal.throwIfAborted()
        return await change.apply(target, parameters)
      }
    const members = Object.entries(target).map(([name, value]) => {
      if (name === 'layers' || name === 'backups') return [name, this.mortal(value)]
      return [name, CHANGES.test(name) ? step(name, value) : value]
    })
    return Object.fromEntries(members)
  }

  private notingWorkers(group: Workers): Workers {
    const add: Workers['add'] = (name, spec) => {
      // The walk waits until workers are idle, which a pause would delay each time.
      const worker = group.add(name, { ...spec, pauseMs: undefined })
      this.workers.set(name, worker)
      return worker
    }
    return { ...group, add, group: () => this.notingWorkers(group.group()) }
  }

  private placement(): NonNullable<TestVmsOptions['placement']> {
    const { store, hosts } = this.cluster
    return {
      localResources: vm => localResources(store, vm),
      whyOnlyOnItsHost: vm => whyOnlyOnItsHost(store, vm),
      hostStatuses: async () =>
        hosts.map(({ id, name, isUp }) => ({ id, name, state: { status: isUp ? 'online' : 'offline', version: '1' } })),
      async otherHost(vm) {
        const host = hosts.find(({ id, isUp }) => isUp && id !== vm.hostId)
        const bound = await whyOnlyOnItsHost(store, vm)
        if (host === undefined || bound) throw new ApiError('illegal_state', bound ?? 'There is no other host.')
        return { id: host.id, name: host.name, because: 'It is the only one.', copied: [], isItsPool: false }
      },
    }
  }

  async startService(): Promise<void> {
    const { store, root, streams, repositories } = this.cluster
    this.life = new AbortController()
    this.protections = createProtections(() => {})
    const poolIn = (name: string) => this.mortal(createSimPool({ root: join(root, name) }))
    const local = poolIn(this.name)
    const { signal } = this.life
    const { openStream, serveStreams } = streams.of(this.id)
    const core = testCore(this.mortal(store))
    this.current = await testVms({
      core: {
        ...core,
        workers: this.notingWorkers(core.workers),
        hostStore: this.mortal(this.hostStore),
        hostId: this.id,
        owns: ({ hostId }) => hostId === this.id,
      },
      makePool: () => local,
      openPool: ({ name, config }) => (config.shared ? poolIn(name) : local),
      wrapDriver: () => this.mortal(this.hypervisor.driver),
      streams: {
        serveStreams,
        openStream: (...to) => (signal.aborted ? Promise.reject(signal.reason) : openStream(...to)),
      },
      repositories: () => repositories,
      failoverTimes: TIMES,
      shutdownMs: 60_000,
      placement: this.placement(),
      protection: {
        activeGeneration: () => 0,
        whyNotHere: async () => undefined,
        protectionOf: id => this.protectionOf(id),
        statusOf: id => this.protectionOf(id),
        isPaused: () => false,
      },
    })
    this.isUp = true
  }

  private protectionOf(vmId: string) {
    const reason = this.protections.of(vmId)
    return reason === undefined ? undefined : { protected: reason === null, reason }
  }

  /** One round of the work that starts waiting and crashed VMs, replicates their state, and cleans up after failovers. */
  async watchVms(): Promise<void> {
    for (const name of ['waiting-vms', 'protected-vms']) await this.workers.get(name)?.run()
  }

  /** With the real verdict. */
  async renewLease(): Promise<void> {
    const { failover } = this.running.service
    const vms = failover.ownVms()
    await this.protections.update(vms)
    const listed = vms.filter(
      ({ id, isOn, isRestarting }) => (isOn || isRestarting) && this.protections.of(id) === null,
    )
    this.lease = [...new Set([...listed.map(({ id }) => id), ...(await failover.arriving())])]
  }

  /** Takes effect at once. `stopService` must follow. */
  kill(): void {
    this.isUp = false
    this.beforeStep = undefined
    this.life.abort(new Error(`the service of ${this.name} was killed`))
    this.cluster.streams.cut(this.id)
  }

  async stopService(): Promise<void> {
    this.kill()
    await this.current?.[Symbol.asyncDispose]()
    this.current = undefined
  }

  async restartService(): Promise<void> {
    await this.stopService()
    await this.startService()
    await this.cluster.settle()
  }

  async powerOff(): Promise<void> {
    await this.stopService()
    await this.hypervisor.powerOff()
  }

  /** Starts the VMs in its lease again, or discards those that it has lost. */
  async boot(): Promise<void> {
    await this.startService()
    await this.running.service.failover.resume(this.lease)
  }
}
