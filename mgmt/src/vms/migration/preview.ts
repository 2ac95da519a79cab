import type { Batch } from '../../cluster/placement/placement.port.ts'
import { obstaclesTo } from '../obstacles/target.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import type { EvacuationPreview } from './migration.port.ts'
import type { VmMoveOptions } from './migration.schema.ts'

/** Bytes that earlier VMs of the same maintenance copy into each pool, by its id. */
type Filled = ReadonlyMap<string, number>

interface Target {
  host: VmMoveOptions['hosts'][number]
  /** For its local disks. */
  pool: VmMoveOptions['pools'][number] | undefined
}

const joined = (reasons: readonly (string | null)[]): string =>
  [...new Set(reasons.filter(reason => reason !== null))].join(' ') || 'There is no other host.'

export const bytesOf = ({ copies }: VmMoveOptions): number => copies.reduce((sum, { usedBytes }) => sum + usedBytes, 0)

/**
 * Where the local disks of a VM are copied when nobody chooses: to local storage of another host, preferably one that can
 * take the VM while it runs. Encrypted disks stay encrypted.
 */
export function copyTarget(options: VmMoveOptions, filled: Filled = new Map()) {
  const { hosts, pools, bestHostId, hasEncryptedCopies } = options
  const freeIn = ({ id, availableBytes }: (typeof pools)[number]) => availableBytes - (filled.get(id) ?? 0)
  const suitable = pools
    .filter(pool => !pool.shared && freeIn(pool) > bytesOf(options) && (pool.encrypted || !hasEncryptedCopies))
    .toSorted((a, b) => freeIn(b) - freeIn(a))
  const rank = ({ id, liveProblem }: (typeof hosts)[number]) =>
    (liveProblem === null ? 0 : 2) + (id === bestHostId ? 0 : 1)
  return hosts
    .filter(({ problem }) => problem === null)
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(host => suitable.filter(({ id }) => host.poolIds.includes(id)).map(pool => ({ host, pool })))[0]
}

/**
 * What happens to a VM when its host is evacuated. `filled` is given when local disks are copied. Reasons name nothing
 * of the VM itself where that can be avoided, so that VMs can be grouped by them.
 */
export function previewOf(
  { id, name }: Pick<StoredVm, 'id' | 'name'>,
  options: VmMoveOptions,
  filled?: Filled,
): { preview: EvacuationPreview; target?: Target } {
  const { problem, liveProblem, hosts, bestHostId, copies } = options
  const isLocal = problem === null && copies.length > 0
  const vm = { id, name, localDiskBytes: isLocal ? bytesOf(options) : null }
  const stays = (reason: string) => {
    const preview: EvacuationPreview = { ...vm, outcome: 'stays', hostName: null, poolName: null, reason }
    return { preview }
  }
  if (problem !== null) return stays(problem)
  if (isLocal && filled === undefined) return stays('Its disks are on local storage of this host.')
  const best = hosts.find(host => host.id === bestHostId)
  if (best === undefined) return stays(joined(hosts.map(host => host.problem)))
  const target = isLocal ? copyTarget(options, filled) : { host: best, pool: undefined }
  if (target === undefined)
    return stays(
      `No other host has ${options.hasEncryptedCopies ? 'an encrypted' : 'a'} local pool with enough free space.`,
    )
  const { host, pool } = target
  const reason = liveProblem ?? host.liveProblem
  const outcome = reason === null ? 'moves' : 'restarts'
  const preview: EvacuationPreview = { ...vm, outcome, hostName: host.name, poolName: pool?.name ?? null, reason }
  return { preview, target }
}

/** The same for several, each of which takes memory and space on its new host. */
export async function previewOfAll(
  vms: readonly StoredVm[],
  optionsOf: (vm: StoredVm, batch: Batch) => Promise<VmMoveOptions>,
  { copyDisks }: { copyDisks: boolean },
): Promise<EvacuationPreview[]> {
  const batch: Batch = { planned: [] }
  const filled = new Map<string, number>()
  const all: EvacuationPreview[] = []
  for (const vm of vms) {
    const options = await optionsOf(vm, batch)
    const { preview, target } = previewOf(vm, options, copyDisks ? filled : undefined)
    const obstacles = obstaclesTo(target?.host, options)
    const { cpus, memoryMiB } = vm.config
    if (target !== undefined) batch.planned.push({ vmId: vm.id, hostId: target.host.id, cpus, memoryMiB })
    if (target?.pool !== undefined)
      filled.set(target.pool.id, (filled.get(target.pool.id) ?? 0) + (preview.localDiskBytes ?? 0))
    all.push({ ...preview, ...(obstacles.length > 0 && { obstacles }) })
  }
  return all
}
