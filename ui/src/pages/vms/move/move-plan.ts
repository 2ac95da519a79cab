import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import type { Vm, VmMoveOptions } from '../../../api/types.ts'

/** A VM to move, with the options that its host reports. */
export type Candidate = { vm: Pick<Vm, 'id' | 'name' | 'state'>; options: VmMoveOptions }

/**
 * The target: null stands for the host that the cluster chooses, and for a shared pool, the one with the most space.
 */
export type Choice = { hostId: string | null; poolId: string | null }

export type MovePlan = {
  able: Candidate[]
  /** Those that run, and go on doing so. */
  live: Candidate[]
  /** Those that run and have to be shut down for the move, with the reason. */
  shutDown: { name: string; reason: string }[]
  stays: { name: string; reason: string }[]
  /** Pools that all disks to copy can be copied to. */
  pools: VmMoveOptions['pools']
  poolId: string | null
  copiedBytes: number
  copiedDisks: number
}

/** Why a VM cannot be moved now. A running one moves as it is, or is shut down for that. */
export const whyNotMove = (vm: Pick<Vm, 'state'>): string | undefined =>
  vm.state.power === 'running' ? whyNot('shutdown', vm) : whyNot('migrate', vm)

/** Why a VM cannot move to the target. */
function whyItStays({ vm, options }: Candidate, hostId: string | null): string | null {
  if (options.problem !== null) return options.problem
  const notNow = whyNotMove(vm)
  if (notNow !== undefined) return notNow
  if (vm.state.hostId === hostId) return 'It is already on this host.'
  if (hostId === null && options.bestHostId === null)
    return options.hosts.flatMap(({ problem }) => problem ?? []).join(' ') || 'There is no other host.'
  const host = options.hosts.find(({ id }) => id === (hostId ?? options.bestHostId))
  return host === undefined ? 'The host no longer exists.' : host.problem
}

/** Why a running VM has to be shut down for the move; null when it can run on, or is off. */
function whyShutDown({ vm, options }: Candidate, hostId: string | null): string | null {
  if (vm.state.power !== 'running') return null
  const host = options.hosts.find(({ id }) => id === (hostId ?? options.bestHostId))
  const reasons = [options.liveProblem, host?.liveProblem]
  // Hosts with an earlier version do not know these fields.
  return reasons.includes(undefined) ? 'Its host runs an older version.' : (reasons.find(reason => reason) ?? null)
}

export function planMove(candidates: readonly Candidate[], { hostId, poolId }: Choice): MovePlan {
  const judged = candidates.map(each => ({ each, reason: whyItStays(each, hostId) }))
  const able = judged.filter(({ reason }) => reason === null).map(({ each }) => each)
  const running = able.filter(({ vm }) => vm.state.power === 'running')
  const copying = able.filter(({ options }) => options.copies.length > 0)
  const reaches = ({ options }: Candidate, id: string) =>
    options.hosts.find(host => host.id === (hostId ?? options.bestHostId))?.poolIds.includes(id) === true
  const known = new Map(copying.flatMap(({ options }) => options.pools.map(pool => [pool.id, pool])))
  const pools = [...known.values()]
    .filter(({ id }) => copying.every(each => reaches(each, id)))
    .sort((a, b) => Number(b.shared) - Number(a.shared) || b.availableBytes - a.availableBytes)
  const copies = copying.flatMap(({ options }) => options.copies)
  const chosenId = pools.some(({ id }) => id === poolId) ? poolId : (pools[0]?.id ?? null)
  return {
    able,
    live: running.filter(each => whyShutDown(each, hostId) === null),
    shutDown: running.flatMap(each => {
      const reason = whyShutDown(each, hostId)
      return reason === null ? [] : [{ name: each.vm.name, reason }]
    }),
    stays: judged.flatMap(({ each, reason }) => (reason === null ? [] : [{ name: each.vm.name, reason }])),
    pools,
    poolId: chosenId,
    copiedBytes: copies.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
    copiedDisks: copies.length,
  }
}

/** All hosts that one of them could move to, with the reason where none can. */
export function hostsFor(candidates: readonly Candidate[]): { id: string; name: string; problem: string | null }[] {
  const names = new Map(candidates.flatMap(({ options }) => options.hosts.map(({ id, name }) => [id, name])))
  return [...names]
    .map(([id, name]) => {
      const { able, stays } = planMove(candidates, { hostId: id, poolId: null })
      return { id, name, problem: able.length > 0 ? null : (stays[0]?.reason ?? null) }
    })
    .sort((a, b) => a.name.localeCompare(b.name))
}
