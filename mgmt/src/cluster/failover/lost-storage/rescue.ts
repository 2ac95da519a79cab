import { ApiError } from '../../../core/api/errors.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import type { LostStorageContext } from './lost-storage.context.ts'
import { lossRecord, offerRecord } from './lost-storage.kind.ts'
import { isWorking } from './lost-storage.rules.ts'

interface Named {
  readonly id: string
  readonly name: string
}

/** The part of the hosts that still reach a pool: they offer to run its VMs, and take over those that are released. */
export function createRescue(context: LostStorageContext) {
  const { core, guard, times, vms } = context
  const losses = openRecords(core.store, lossRecord)
  const offers = openRecords(core.store, offerRecord)
  /** The VMs for which placement has found a host, by their current host. */
  const placeable = new Map<string, readonly string[]>()

  /** A host that has fallen silent is left to the ordinary failover. */
  const lossesOfOthers = () =>
    context.members().flatMap(host => {
      const loss = context.losses.get(host.id)?.value
      if (host.id === core.hostId || loss?.generation !== context.generation()) return []
      return isWorking(context.watch(), host.id, guard.now(), times) ? [{ host, loss }] : []
    })

  const withinReach = async (vmIds: readonly string[]) => {
    const found: string[] = []
    for (const id of vmIds) if ((await context.poolsOf(id)).every(pool => pool?.status === 'online')) found.push(id)
    return found
  }

  const takeOver = async ({ id, name }: Named, released: readonly Named[]) => {
    const spec = {
      kind: 'cluster.failover',
      title: `Restart the VMs of ${name} on other hosts`,
      requestor: 'system',
      targets: [{ kind: 'hosts' as const, id, name }],
      cancellable: false,
    }
    const task = await core.tasks.start(spec, async ({ log }) => {
      log(`${name} has lost access to a shared pool, and has stopped the protected VMs that use it`)
      const refusals: string[] = []
      for (const vm of released) {
        try {
          const to = await takeOverOne(vm.id, { id, name })
          if (to !== undefined) log(`"${vm.name}" starts on ${to}`)
        } catch (error) {
          if (!(error instanceof ApiError)) throw error
          refusals.push(error.message)
        }
      }
      if (refusals.length > 0) throw new ApiError('illegal_state', refusals.join(' '))
    })
    const { status, error } = await core.tasks.wait(task.id)
    if (status === 'failed') throw new Error(error?.message)
  }

  /** The host rewrites its record after each VM that has left it, which can fail the commit for the next one. */
  const takeOverOne = async (vmId: string, from: Named): Promise<string | undefined> => {
    const loss = await losses.get(from.id)
    if (!loss?.value.releasedIds.includes(vmId)) return undefined
    return await vms()
      .takeOver(vmId, from, losses.condition(from.id, loss.revision))
      .catch(async error => {
        if ((await losses.get(from.id))?.revision === loss.revision) throw error
        return await takeOverOne(vmId, from)
      })
  }

  return {
    /** Apart from `offer`, because placement may wait for a silent host, and an offer has to end with its pool. */
    async findHosts(): Promise<void> {
      const current = lossesOfOthers()
      for (const id of placeable.keys()) if (!current.some(({ host }) => host.id === id)) placeable.delete(id)
      for (const { host, loss } of current) {
        const preview = await vms().previewTakeOver(await withinReach(loss.vmIds))
        placeable.set(
          host.id,
          preview.flatMap(({ id, targetId }) => (targetId === null ? [] : [id])),
        )
      }
    },

    async offer(): Promise<void> {
      const vmIds = await withinReach([...placeable.values()].flat())
      if (isSameValue((await offers.get(core.hostId))?.value.vmIds ?? [], vmIds)) return
      await (vmIds.length > 0 ? offers.put(core.hostId, { vmIds }) : offers.delete(core.hostId))
    },

    /** The first host that offers to run a VM chooses its new host. */
    async takeOverReleased(): Promise<void> {
      for (const { host, loss } of lossesOfOthers()) {
        const released = vms().stillOn(
          host.id,
          loss.releasedIds.filter(id => context.offersFor(id)[0] === core.hostId),
        )
        if (released.length > 0) await takeOver(host, released)
      }
    },
  }
}
