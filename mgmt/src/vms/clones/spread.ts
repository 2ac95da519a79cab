import type { Batch, MovingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'

/** The host of a clone; undefined for that of the source VM. */
export type CloneTarget = { id: string; name: string } | undefined

export const NEEDS_SHARED_POOL = 'Their disks would be on local storage. Create full clones in a shared pool.'

export const cannotSpread = (reason: string) =>
  new ApiError('illegal_state', `The clones cannot be spread over the hosts. ${reason}`)

/**
 * Deals out clones in rounds: one for the source's host, and one for each other host that still has the capacity.
 * `poolId` is a shared pool.
 */
export async function spreadClones(
  placement: Pick<PlacementPort, 'otherHosts'>,
  clone: MovingVm,
  { count, poolId, start }: { count: number; poolId?: string | undefined; start: boolean },
): Promise<CloneTarget[]> {
  const { cpus, memoryMiB } = clone.config
  const targets: CloneTarget[] = [undefined]
  const batch: Batch = { planned: [] }
  while (targets.length < count) {
    const { bound, hosts, copied } = await placement.otherHosts(clone, [], batch)
    if (bound !== null) throw cannotSpread(bound)
    if (copied.length > 0 && poolId === undefined) throw cannotSpread(NEEDS_SHARED_POOL)
    const problems = hosts.map(({ name, problem, poolIds }) => {
      const hasPool = copied.length === 0 || poolIds.some(id => id === poolId)
      return problem ?? (hasPool ? null : `${name} cannot access the pool.`)
    })
    const suitable = hosts.filter((_, index) => problems[index] === null)
    if (suitable.length === 0) throw cannotSpread(problems.join(' ') || 'There is no other host.')
    targets.push(...suitable, undefined)
    batch.planned.push(...suitable.map(({ id }) => ({ hostId: id, isOn: start, cpus, memoryMiB })))
  }
  return targets.slice(0, count)
}
