import { headerOf, kindOf, pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { isVm, partsOf, poolIdOf } from '../records/vm-parts.rules.ts'
import type { JoinInventory } from './join.schema.ts'

/** Resources that a joining host and the cluster both have: one side has restored, recovered or inherited them. */

const nameOf = ({ value }: RawRecord) => headerOf(value)?.name ?? ''

/** The name of the VM that has a volume, now or in a snapshot, by the path of the volume. */
function usersOf(records: readonly RawRecord[]): Map<string, string> {
  const names = new Map(records.filter(isVm).map(vm => [pathOf(vm), nameOf(vm)]))
  return new Map(
    records.flatMap(record => {
      const parts = partsOf(record)
      const name = names.get(parts[0] ?? '') ?? nameOf(record)
      return parts.filter(path => !names.has(path)).map(path => [path, name] as const)
    }),
  )
}

/** Without snapshots, which go with their VMs, and images, of which the cluster keeps its own. */
export function resourcesOf(records: readonly RawRecord[]): JoinInventory['resources'] {
  const users = usersOf(records)
  const entryOf = (record: RawRecord) => {
    const ofVolume = record.kind === 'volumes' && { poolId: poolIdOf(record), usedBy: users.get(pathOf(record)) }
    return [pathOf(record), { name: nameOf(record), ...ofVolume }] as const
  }
  return Object.fromEntries(records.filter(({ kind }) => kind !== 'snapshots' && kind !== 'images').map(entryOf))
}

interface TwinPlan {
  changes: string[]
  obstacles: string[]
  /** Records that the host does not bring. */
  dropped: RawRecord[]
  /** Volumes that it takes back. */
  reclaimed: RawRecord[]
}

export function planTwins(
  { resources = {} }: JoinInventory,
  host: { name: string; records: readonly RawRecord[] },
): TwinPlan {
  const plan: TwinPlan = { changes: [], obstacles: [], dropped: [], reclaimed: [] }
  const users = usersOf(host.records)
  const twinVms = host.records.filter(record => isVm(record) && pathOf(record) in resources).map(nameOf)
  for (const record of host.records) {
    const twin = resources[pathOf(record)]
    if (twin === undefined) continue
    const [name, user, kind] = [nameOf(record), users.get(pathOf(record)), kindOf(record)]
    const isSameVolume = record.kind === 'volumes' && twin.poolId === poolIdOf(record)
    plan[isSameVolume && twin.usedBy === undefined ? 'reclaimed' : 'dropped'].push(record)
    if (user !== undefined && twinVms.includes(user)) continue
    if (!isSameVolume) {
      const disks = isVm(record) ? ', and keep its disks if they are in a shared pool' : ''
      plan.obstacles.push(
        `The ${kind?.abbreviation ?? kind?.noun ?? record.kind} "${name}" on ${host.name} has the same id as "${twin.name}" in the cluster: one is a copy of the other. Delete the one that you do not need${disks}.`,
      )
    } else if (twin.usedBy === undefined) plan.changes.push(`${host.name} takes the volume "${name}" back.`)
    else if (user === undefined) plan.changes.push(`The volume "${name}" stays with "${twin.usedBy}" in the cluster.`)
    else
      plan.obstacles.push(
        `Both "${user}" on ${host.name} and "${twin.usedBy}" in the cluster use the volume "${name}". Detach it in the cluster, or delete "${user}" and keep its disks.`,
      )
  }
  return plan
}
