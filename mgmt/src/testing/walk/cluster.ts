import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { createSimBackupEngine } from '../../backups/engine/engine.driver.sim.ts'
import type { RepositoryPort } from '../../backups/repository.port.ts'
import { arrivalRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { migrationStore } from '../../vms/migration/migration.store.ts'
import { testCore } from '../core.ts'
import { storedMember } from '../stored-values.ts'
import { testStreams } from '../streams.ts'
import { BY } from '../vms.ts'
import { WalkHost } from './host.ts'

/** For `expect.poll`. */
export const SOON = { timeout: 60_000, interval: 20 }

/** Two hosts with high availability, two shared pools and a backup target. Fencing is taken for granted. */
export class WalkCluster {
  readonly core = testCore()
  readonly store = this.core.store
  readonly streams = testStreams()
  readonly hosts: readonly [WalkHost, WalkHost] = [new WalkHost('alpha', this), new WalkHost('bravo', this)]
  readonly poolIds = { nas: '', san: '' }
  readonly root: string
  readonly repositories: RepositoryPort

  private constructor(root: string) {
    this.root = root
    this.repositories = {
      engine: createSimBackupEngine({ root: join(root, 'backups') }),
      open: async path => ({
        repositoryId: path,
        repository: { location: { type: 'directory', path }, passphrase: 'x' },
      }),
      noteUnreadable: async () => {},
      isLocal: async () => false,
    }
  }

  static async start(): Promise<WalkCluster> {
    const cluster = new WalkCluster(await mkdtemp(join(tmpdir(), 'lqx-walk-')))
    const { core, store, hosts, poolIds } = cluster
    const pool = { config: { type: 'directory', shared: true }, phase: 'ready', hostId: hosts[0].id } as const
    for (const name of ['nas', 'san'] as const)
      poolIds[name] = (await storageRecords(core).pools.create({ name, ...pool })).id
    for (const host of hosts) {
      await store.commit([{ op: 'put', key: keyOf(memberRecord, host.id), value: storedMember([]) }])
      await host.startService()
    }
    return cluster
  }

  /** The tasks of the services that are running. */
  tasks = () => this.hosts.flatMap(host => (host.isUp ? host.running.core.tasks.list({ limit: 100 }).items : []))

  /** Waits for the background work of a host, and returns what is still to do. */
  private async workOf(host: WalkHost): Promise<string[]> {
    const { core, service } = host.running
    const failing = () => JSON.stringify(core.workers.states().filter(({ status }) => /failing|running/.test(status)))
    const idle = () => withDeadline(core.workers.idle(), SOON.timeout / 2, 'busy').catch(() => expect.fail(failing()))
    await idle()
    await host.renewLease()
    await host.watchVms()
    await idle()
    const arriving = [...(await migrationStore(this).vmIds()), ...(await openRecords(this.store, arrivalRecord).ids())]
    return [
      ...core.tasks.list({ limit: 10, status: 'running' }).items.map(({ title }) => title),
      ...service.records().flatMap(({ id, name }) => (arriving.includes(id) ? `${name} is arriving` : [])),
    ]
  }

  /** Waits until the hosts that are up have nothing left to do. */
  async settle(): Promise<void> {
    const work = async () =>
      (await Promise.all(this.hosts.map(host => (host.isUp ? this.workOf(host) : [])))).flat().join()
    // The end of one host's work may begin the other's.
    await expect.poll(async () => (await work()) || (await work()), SOON).toBe('')
  }

  /** The other host restarts the VMs in the lease of a failed one, and a user recovers those that are known to be off. */
  async takeOver(failed: WalkHost): Promise<void> {
    if (!failed.peer.isUp) await failed.peer.boot()
    const { service, ended } = failed.peer.running
    const fence = { key: keyOf(memberRecord, 'none'), revision: 0 }
    for (const id of failed.lease) await service.failover.takeOver(id, failed, fence)
    const { vms } = await service.failover.recovery.preview(failed.id, { start: false })
    const vmIds = vms.flatMap(({ id, reason, mayBeRunning }) => (reason === null && !mayBeRunning ? id : []))
    if (vmIds.length === 0) return
    expect((await ended(service.failover.recovery.recover(failed.id, { vmIds, start: false }, BY))).error).toBeNull()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const host of this.hosts) {
      await host.stopService()
      await host.hypervisor.close()
      await host.hostStore.close()
    }
    await this.core.close()
    await rm(this.root, { recursive: true, force: true, maxRetries: 5 })
  }
}
