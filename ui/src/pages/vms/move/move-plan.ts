import type { Vm, VmMoveOptions } from '../../../../../mgmt/api-types.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { byName } from '../../../util/sort.ts'

/** A VM to migrate, with the options that its host reports. */
export type Candidate = { vm: Pick<Vm, 'id' | 'name' | 'state'>; options: VmMoveOptions }

/** The target. null lets the cluster choose the host, or selects a shared pool with the most free space. */
export type Choice = { hostId: string | null; poolId: string | null }

export type MovePlan = {
  able: Candidate[]
  /** Running VMs that are live-migrated. */
  live: Candidate[]
  /** Running VMs that must be shut down to migrate, with the reason. */
  shutDown: { candidate: Candidate; reason: string }[]
  stays: { candidate: Candidate; reason: string }[]
  /** Pools that can take all disks that must be copied. */
  pools: VmMoveOptions['pools']
  poolId: string | null
  copiedBytes: number
  copiedDisks: number
}

/** Why a VM cannot be migrated now. A running one is live-migrated, or shut down first. */
export const whyNotMove = (vm: Pick<Vm, 'state'>): string | undefined =>
  vm.state.power === 'running' ? whyNot('shutdown', vm) : whyNot('migrate', vm)

export const targetOf = ({ options }: Pick<Candidate, 'options'>, hostId: string | null) =>
  options.hosts.find(({ id }) => id === (hostId ?? options.bestHostId))

/** Why a VM cannot be migrated to the target. */
function whyItStays({ vm, options }: Candidate, hostId: string | null): string | null {
  if (options.problem !== null) return options.problem
  const notNow = whyNotMove(vm)
  if (notNow !== undefined) return notNow
  if (vm.state.hostId === hostId) return 'It is already on this host.'
  if (hostId === null && options.bestHostId === null)
    return options.hosts.flatMap(({ problem }) => problem ?? []).join(' ') || 'There is no other host.'
  const host = targetOf({ options }, hostId)
  return host === undefined ? 'The host no longer exists.' : host.problem
}

/** Why a running VM must be shut down to migrate; null when it can be live-migrated, or is off. */
function whyShutDown({ vm, options }: Candidate, hostId: string | null): string | null {
  if (vm.state.power !== 'running') return null
  const host = targetOf({ options }, hostId)
  return options.liveProblem ?? host?.liveProblem ?? null
}

export function planMove(candidates: readonly Candidate[], { hostId, poolId }: Choice): MovePlan {
  const judged = candidates.map(each => ({ each, reason: whyItStays(each, hostId) }))
  const able = judged.filter(({ reason }) => reason === null).map(({ each }) => each)
  const running = able.filter(({ vm }) => vm.state.power === 'running')
  const copying = able.filter(({ options }) => options.copies.length > 0)
  const reaches = (each: Candidate, id: string) => targetOf(each, hostId)?.poolIds.includes(id) === true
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
      return reason === null ? [] : [{ candidate: each, reason }]
    }),
    stays: judged.flatMap(({ each, reason }) => (reason === null ? [] : [{ candidate: each, reason }])),
    pools,
    poolId: chosenId,
    copiedBytes: copies.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
    copiedDisks: copies.length,
  }
}

/** All possible target hosts, with the reason for those that can take none of the VMs. */
export function hostsFor(candidates: readonly Candidate[]): { id: string; name: string; problem: string | null }[] {
  const names = new Map(candidates.flatMap(({ options }) => options.hosts.map(({ id, name }) => [id, name])))
  return [...names]
    .map(([id, name]) => {
      const { able, stays } = planMove(candidates, { hostId: id, poolId: null })
      return { id, name, problem: able.length > 0 ? null : (stays[0]?.reason ?? null) }
    })
    .sort(byName)
}
