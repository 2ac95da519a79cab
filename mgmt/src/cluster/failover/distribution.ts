import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { FailoverPort } from '../../vms/failover/failover.port.ts'
import type { Times } from './failover.rules.ts'
import type { FailoverStore, StoredLease } from './failover.store.ts'
import type { Stranded } from './protection.port.ts'

export interface Distribution {
  /** Restarts the VMs of these leases on other hosts. Each is fenced, or was unchanged for its whole failover delay. */
  check(expired: readonly StoredLease[]): void
  stranded(): Stranded[]
}

/** Fails over the VMs of failed hosts. Each step is one commit, so another host can take over at any time. */
export function createDistribution(options: {
  core: Pick<Core, 'hostId' | 'log' | 'tasks'>
  store: FailoverStore
  times: Times
  vms(): FailoverPort
  nameOf(hostId: string): string | undefined
  generation(): number
  signal: AbortSignal
}): Distribution {
  const { core, store, times, vms } = options
  /** Leases whose VMs are being failed over, or whose failover a user has cancelled. */
  const known = new Set<string>()
  /** By the id of each running task, why VMs have found no host. */
  const refusals = new Map<string, { host: Stranded['host']; reasons: ReadonlyMap<string, string> }>()

  const distribute = async (stored: StoredLease, name: string): Promise<void> => {
    const { lease } = stored
    const { hostId, turn } = lease
    // Without the mark, the host would resume its paused VMs when it is back.
    const revision = lease.fenced ? stored.revision : await store.replace({ ...lease, fenced: true }, stored.revision)
    if (revision === undefined) return void known.delete(turn)
    const spec = {
      kind: 'cluster.failover',
      title: `Restart the VMs of ${name} on other hosts`,
      requestor: 'system',
      targets: [{ kind: 'hosts' as const, id: hostId, name }],
      cancellable: true,
    }
    const reasons = new Map<string, string>()
    const { id } = await core.tasks.start(spec, async task => {
      task.log(`${name} has stopped responding, and is fenced: its protected VMs no longer run`)
      for (;;) {
        for (const vm of vms().stillOn(hostId, lease.vmIds)) {
          task.signal.throwIfAborted()
          if ((await store.lease(hostId))?.turn !== turn)
            return task.log(`${name} is back online, and keeps the remaining VMs`)
          try {
            const to = await vms().takeOver(vm.id, { id: hostId, name }, store.fence(hostId, revision))
            if (to !== undefined) task.log(`"${vm.name}" starts on ${to}`)
          } catch (error) {
            if (!(error instanceof ApiError)) throw error
            // Retried: another host may gain capacity for it, or regain access to its pool.
            if (reasons.get(vm.id) !== error.message) task.log(error.message)
            reasons.set(vm.id, error.message)
          }
        }
        if (vms().stillOn(hostId, lease.vmIds).length === 0) return
        await delay(times.renewMs, undefined, { signal: task.signal })
      }
    })
    refusals.set(id, { host: { id: hostId, name }, reasons })
    const { status } = await core.tasks.wait(id).finally(() => refusals.delete(id))
    if (status !== 'cancelled') known.delete(turn)
  }

  return {
    stranded: () =>
      [...refusals].flatMap(([taskId, { host, reasons }]) => {
        const left = vms().stillOn(host.id, [...reasons.keys()])
        const found = left.map(({ id, name }) => ({ name, reason: reasons.get(id) ?? '' }))
        return found.length === 0 ? [] : [{ host, taskId, vms: found }]
      }),

    check(expired) {
      for (const stored of expired) {
        const { hostId, turn, yields, generation, vmIds } = stored.lease
        if (known.has(turn)) continue
        const name = options.nameOf(hostId)
        if (name === undefined) {
          known.add(turn)
          store
            .remove(hostId)
            .catch(error => core.log.warn({ err: error }, 'the lease of a removed host could not be deleted'))
            .finally(() => known.delete(turn))
        }
        if (name === undefined || !yields || generation !== options.generation()) continue
        if (vms().stillOn(hostId, vmIds).length === 0) continue
        known.add(turn)
        distribute(stored, name).catch(error => {
          known.delete(turn)
          if (!options.signal.aborted)
            core.log.warn({ err: error, host: name }, 'its VMs could not be restarted on other hosts yet')
        })
      }
    },
  }
}
