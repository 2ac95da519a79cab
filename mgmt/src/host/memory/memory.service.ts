import type { Core, Service } from '../../core/api/ports.ts'
import { openSingleton, type Revised } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import type { MemoryUsagePort } from '../../vms/vm.port.ts'
import type { HostPort, HostStatePort } from '../overview/host.port.ts'
import { createBalloons } from './balloons.ts'
import { budgetMiB, charged, type MemoryAccount, promisedMiB, systemReserveMiB } from './budget.rules.ts'
import { type FirstLimitPorts, LIMITED_LEVEL, limitAfterUpdate } from './first-limit.ts'
import { createKsm } from './ksm.ts'
import type { MemoryDriver } from './memory.driver.ts'
import { MEMORY_DEFAULTS, memoryRecord } from './memory.kind.ts'
import type { MemoryPort, MemoryStatePort } from './memory.port.ts'
import { MemorySettings, type MemorySettingsUpdate } from './memory.schema.ts'

/** Guests report their memory every ten seconds, and a balloon must not move faster. */
export const MEMORY_TIMES = { cephMs: 30_000, ksmMs: 5_000, balloonsMs: 10_000, firstLimitMs: 10_000 }

export interface MemoryService extends Service, MemoryPort, MemoryStatePort {
  get(): Promise<{ settings: MemorySettings; revision: number }>
  /** Throws `etag_mismatch`. */
  change(update: MemorySettingsUpdate, revision: number): Promise<MemorySettings>
}

export function createMemoryService(
  core: Core,
  driver: MemoryDriver,
  ports: { hosts: HostPort & HostStatePort; guests: MemoryUsagePort } & FirstLimitPorts,
  times = MEMORY_TIMES,
): MemoryService {
  const record = openSingleton(core.store, memoryRecord)
  const workers = core.workers.group()
  const [ksm, balloons] = [createKsm(core, driver), createBalloons(core, driver)]
  /** Until an administrator saves the settings, KSM and balloons are left to other tools. */
  let saved: Revised<MemorySettings> | undefined
  let cephMiB = 0
  /** The installation was updated from a version without a default limit, and has not got its first one. */
  let awaitsLimit = false

  const defaults = (): MemorySettings => ({ ...MEMORY_DEFAULTS, ...(awaitsLimit && { limitPercent: null }) })
  const settings = () => (saved?.revision ? saved.value : defaults())
  const accountOf = (memoryBytes: number) => {
    const memoryMiB = memoryBytes / 1024 ** 2
    const { limitPercent } = settings()
    return { memoryMiB, givenMemoryMiB: 0, reservedMiB: systemReserveMiB(memoryMiB) + cephMiB, limitPercent }
  }
  const get = async () => {
    const { value = defaults(), revision = 0 } = (await record.get()) ?? {}
    return { settings: value, revision }
  }

  const common = { on: ['vms'], when: () => saved !== undefined, mayHang: true }
  const reclaiming = [
    workers.add('ksm', {
      ...common,
      title: 'Merging identical memory pages',
      pauseMs: times.ksmMs / 10,
      maxRetryMs: times.ksmMs,
      run: async ({ again }) => (await ksm.run(settings().ksm)) && again(times.ksmMs),
    }),
    workers.add('balloons', {
      ...common,
      title: 'Adjusting the memory balloons of VMs',
      pauseMs: times.balloonsMs,
      retryMs: times.balloonsMs,
      maxRetryMs: times.balloonsMs,
      run: async ({ again }) => (await balloons.run(settings())) && again(times.balloonsMs),
    }),
  ]
  const note = (next: Revised<MemorySettings> | undefined) => {
    if (next?.revision === saved?.revision) return
    if (next !== undefined) awaitsLimit = false
    // A host that joins a cluster adopts its settings, and still has to undo what its own have done.
    saved = next ?? { id: '', value: MEMORY_DEFAULTS, revision: 0 }
    // Other hosts place VMs by the limit in the state of this one.
    for (const id of ports.hosts.hostIds()) core.events.resource('hosts', id, 'updated')
    for (const worker of reclaiming) worker.wake()
  }

  const setFirstLimit = async () => {
    const limitPercent = await limitAfterUpdate(core, ports)
    if (limitPercent === undefined) return
    // Of all hosts and an administrator, the first one decides.
    if ((await record.put({ ...MEMORY_DEFAULTS, limitPercent }, 0)) !== undefined)
      core.log.info({ limitPercent }, 'the memory limit was set for the VMs that the hosts run')
    note(await record.get())
  }

  return {
    async start() {
      awaitsLimit = core.level.current() < LIMITED_LEVEL
      await record.follow(note, { signal: workers.signal, log: core.log })
      workers.add('first-memory-limit', {
        title: 'Setting the memory limit after an update',
        everyMs: times.firstLimitMs,
        when: () => awaitsLimit,
        run: setFirstLimit,
      })
      const ceph = workers.add('ceph-memory', {
        title: 'Counting the memory of Ceph',
        everyMs: times.cephMs,
        async run() {
          cephMiB = await driver.cephMiB()
        },
      })
      await ceph.run().catch(() => {})
    },
    async close() {
      await workers.close()
      driver.close()
    },

    get,
    async change(update, ifRevision) {
      const value = MemorySettings.parse({ ...(await get()).settings, ...update })
      const revision = await record.put(value, ifRevision)
      if (revision === undefined) throw changedMeanwhile()
      note(await record.get())
      return value
    },

    emptyAccount: hostId => accountOf(ports.hosts.get(hostId).host.state.memoryBytes),
    stateOf(hostId, memoryBytes) {
      const account: MemoryAccount = charged(accountOf(memoryBytes), ports.guests.chargesOn(hostId))
      const { reservedMiB = 0, fixedMiB = 0, limitPercent = null } = account
      return {
        promisedMiB: promisedMiB(account),
        fixedMiB,
        budgetMiB: budgetMiB(account),
        limitPercent,
        reservedMiB,
        cephMiB,
        killedVms: ports.guests.killedOn(hostId),
        ksmBlockedBy: hostId === core.hostId ? ksm.state.blockedBy : [],
      }
    },
    reclaimed: hostId =>
      saved && hostId === core.hostId
        ? { ksmMiB: ksm.state.savedMiB, balloonsMiB: balloons.state.inflatedMiB }
        : undefined,
  }
}
