import { ApiError } from '../../../core/api/errors.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import type { PoolFence, RegistrationPort, Reservations } from '../../../storage/fencing/fence.port.ts'
import { memberStore } from '../../membership/member.store.ts'
import { messageOf } from '../bmc/bmc.context.ts'
import { takeOverDelayOf } from '../failover.rules.ts'
import type { StorageFencingContext } from './storage-fencing.context.ts'
import type { Registration } from './storage-fencing.schema.ts'
import { registrationId, storageFencingStore } from './storage-fencing.store.ts'

/** Shorter than a fenced host waits before it renews its lease, so that it knows by then that its key is gone. */
const CHECK_MS = 20_000

export const REGISTERING = 'Registering with the storage.'

/** Keeps the access of this host to one pool, and the record of that, up to date. */
function poolRegistration(context: StorageFencingContext, poolId: string) {
  const { core, storage, times } = context
  const { settings, registrations, leases } = storageFencingStore(core.store)
  const id = registrationId(core.hostId, poolId)
  const now = () => context.observer().now
  /** When the reservation was last found in order. */
  let checked: { paths: string; at: number } | undefined
  let disabledAt: number | undefined

  /** Of this commit and the one that begins to fence this host, only one succeeds. */
  const publish = async (next: Registration) => {
    // In this order: a later mark changes the record. The lease changes too often to be a condition on a busy host.
    const revision = (await registrations.get(id))?.revision ?? 0
    if ((await leases.get(core.hostId))?.value.revokedBy !== undefined)
      throw new ApiError('unavailable', 'This host was fenced. It regains access to the pool within a minute.')
    const steps = [settings.unchanged(poolId, next.settingRevision), registrations.putting(id, next, revision)]
    if ((await transact(core.store, steps)) === undefined)
      throw new ApiError('unavailable', 'The fencing of this pool was changed in the meantime. Try again.')
  }

  /** Resolves with what the reservation still waits for. */
  const reserve = async (reservations: Reservations, settingRevision: number): Promise<string | null> => {
    const [paths, at] = [(await reservations.paths()).join(), now()]
    if (checked?.paths === paths && at - checked.at < CHECK_MS) return null
    checked = undefined
    if (!(await reservations.isRegistered())) {
      await publish({ keys: [], problem: REGISTERING, settingRevision })
      await reservations.register()
    }
    const hosts = (await memberStore(core.store).list()).filter(host => !core.roles.isWitness(host.id))
    const missing = await reservations.reserve(hosts.map(host => host.id))
    const names = hosts.flatMap(host => (missing.includes(host.id) ? [host.name] : []))
    if (names.length > 0) return `Waiting for ${names.join(', ')} to register with the storage.`
    checked = { paths, at }
    return null
  }

  const inspect = async (fence: PoolFence, settingRevision: number): Promise<Registration> => {
    try {
      const problem = fence.reservations ? await reserve(fence.reservations, settingRevision) : null
      return { keys: await fence.keys(), problem, settingRevision }
    } catch (error) {
      return { keys: [], problem: messageOf(error), settingRevision }
    }
  }

  /** A host that was just fenced must not write again before its watchdog has had time to act. */
  const withdraw = async (fence: PoolFence | undefined) => {
    checked = undefined
    disabledAt ??= now()
    const waits = (await leases.list()).map(({ value }) => (value.revokedBy ? takeOverDelayOf(value, times) : 0))
    if (now() - disabledAt < Math.max(...waits)) return
    // The commit shows that fencing is still disabled.
    await publish({ keys: [], problem: REGISTERING, settingRevision: 0 })
    await fence?.reservations?.release()
    await registrations.delete(id)
    disabledAt = undefined
  }

  const update = async () => {
    const [setting, fence] = [await settings.get(poolId), await storage.fenceOf(poolId)]
    if (setting === undefined) return (await registrations.has(id)) ? await withdraw(fence) : undefined
    if (fence === undefined) return
    disabledAt = undefined
    const next = await inspect(fence, setting.revision)
    if (!isSameValue((await registrations.get(id))?.value, next)) await publish(next)
  }
  const inTurn = inTurns()
  return () => inTurn(update)
}

export interface Registrations extends RegistrationPort {
  /** Follows settings, paths and fencings, without waiting for the storage. To be called regularly while it returns true. */
  check(): Promise<boolean>
  /** Calls `changed` when fencing is enabled or disabled for a pool. */
  follow(changed: () => void): Promise<void>
}

export function createRegistrations(context: StorageFencingContext): Registrations {
  const { core, times } = context
  const { settings, registrations } = storageFencingStore(core.store)
  const updates = new Map<string, () => Promise<void>>()
  const update = (poolId: string) => {
    const run = updates.get(poolId) ?? poolRegistration(context, poolId)
    updates.set(poolId, run)
    return run()
  }
  const worker = core.workers.addKeyed('storage-fencing', {
    title: 'Registering with the storage for fencing',
    retryMs: times.renewMs / 2,
    maxRetryMs: times.reviewMs,
    mayHang: true,
    run: poolId => core.roles.isWitness(core.hostId) || update(poolId),
  })

  return {
    async register(poolId) {
      if (await settings.has(poolId)) await update(poolId)
    },
    follow: changed => settings.follow(changed, { signal: context.signal, log: core.log }),
    async check() {
      if (core.roles.isWitness(core.hostId)) return false
      const prefix = registrationId(core.hostId)
      const registered = (await registrations.ids(prefix)).map(id => id.slice(prefix.length))
      const poolIds = [...(await settings.ids()), ...registered]
      for (const poolId of poolIds) worker.wake(poolId)
      return poolIds.length > 0
    },
  }
}
