import { type Running, reservedCpusOn, runningCpus } from '../../model/resource-pools/admission.rules.ts'
import { childrenOf, type PoolNode, sliceOf } from '../../model/resource-pools/tree.rules.ts'

/** The settings of a resource pool's systemd slice on one host. */
export interface Slice {
  readonly name: string
  readonly weight: number
  /** Of one CPU; null for no limit. */
  readonly quotaPercent: number | null
}

const MAX_WEIGHT = 10_000

interface Claim {
  readonly shares: number
  readonly reserved: number
}

const sum = (values: readonly number[]) => values.reduce((total, each) => total + each, 0)

/** The CPUs that one share yields while all are busy, after those that get their reservation instead. */
function cpusPerShare(claims: readonly Claim[], cpus: number): number {
  const rate = Math.max(0, cpus) / Math.max(1, sum(claims.map(claim => claim.shares)))
  const short = claims.filter(({ shares, reserved }) => reserved > shares * rate)
  if (short.length === 0) return rate
  return cpusPerShare(
    claims.filter(claim => !short.includes(claim)),
    cpus - sum(short.map(claim => claim.reserved)),
  )
}

/**
 * Limits and reservations apply to the whole cluster, and are divided between hosts by their running virtual CPUs.
 * Control groups have no CPU reservation, so a weight is raised until it yields as much on a busy host.
 */
export function planSlices(
  pools: readonly PoolNode[],
  vms: readonly (Running & { shares: number })[],
  host: { id: string; threads: number },
): Slice[] {
  const { here, all } = runningCpus(pools, vms, host.id)
  const reserved = reservedCpusOn(pools, vms, host.id)
  const local = vms.filter(({ hostId }) => hostId === host.id)

  const below = (parentId: string | null, cpus: number): Slice[] => {
    const children = childrenOf(pools, parentId)
    const claims = [
      ...children
        .filter(({ id }) => here(id) > 0)
        .map(({ id, config }) => ({ shares: config.cpuShares, reserved: reserved(id) })),
      ...local.filter(({ poolId }) => poolId === parentId).map(({ shares }) => ({ shares, reserved: 0 })),
    ]
    // Keeps the proportions of the reservations within the highest weight.
    const rate = Math.max(cpusPerShare(claims, cpus), ...claims.map(claim => claim.reserved / MAX_WEIGHT))
    return children.flatMap(({ id, config: { cpuShares, cpuLimit } }) => {
      const weight = Math.max(cpuShares, reserved(id) && Math.round(reserved(id) / rate))
      // A VM that arrives is limited from its first moment, before its part is known.
      const limit = cpuLimit === null ? null : cpuLimit * (here(id) === 0 ? 1 : here(id) / all(id))
      const quotaPercent = limit === null ? null : Math.max(1, Math.round(limit * 100))
      return [{ name: sliceOf(pools, id), weight, quotaPercent }, ...below(id, Math.min(weight * rate, limit ?? cpus))]
    })
  }
  return below(null, host.threads)
}
