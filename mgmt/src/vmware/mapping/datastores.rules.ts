import { formatSize } from '../../core/lib/size.ts'
import { usedBytesOfDisks } from '../inventory.rules.ts'
import {
  choicesByRef,
  chosenFrom,
  countVms,
  diskRef,
  diskTitle,
  type MappingInput,
  type Site,
  withId,
} from './mapping.rules.ts'
import type { StoredMapping, VmwareMappingItem } from './mapping.schema.ts'

type Decision = Pick<VmwareMappingItem, 'status' | 'choice' | 'target' | 'note'>
type Pool = Site['pools'][number]

/** Without a pool, the local one of the importing host. */
const decided = (pool: Pool | undefined, status: Decision['status']): Decision => ({
  status,
  choice: pool?.id ?? 'local',
  target: pool?.name ?? 'local',
  note: null,
})

const asChosen = ({ pools }: Site, choice: string, field: string): Decision =>
  decided(choice === 'local' ? undefined : chosenFrom(pools, choice, field, 'pool'), 'proposed')

const undecided = (note: string): Decision => ({ status: 'undecided', choice: null, target: null, note })

function asMapped({ pools }: Site, { poolId, name }: StoredMapping['disks'][number], currentName: string): Decision {
  if (name !== undefined && name !== currentName)
    return undecided(`Its ID in VMware was mapped as "${name}". Choose its pool again.`)
  const pool = withId(pools, poolId)
  if (poolId === null || pool !== undefined) return decided(pool, 'mapped')
  return undecided('Its pool is not available. Choose another one.')
}

/** The pool for each datastore with disks. Each is proposed the pool with most space left, a shared one if possible. */
export function planDatastores({ inventory, stored, choices, site }: MappingInput): VmwareMappingItem[] {
  const counts = countVms(inventory.vms, vm => vm.disks.map(disk => disk.datastoreRef))
  const sizes = new Map<string, number>()
  for (const vm of inventory.vms) {
    const used = usedBytesOfDisks(vm)
    for (const [index, { datastoreRef }] of vm.disks.entries())
      sizes.set(datastoreRef, (sizes.get(datastoreRef) ?? 0) + (used[index] ?? 0))
  }
  const datastores = inventory.datastores
    .filter(({ ref }) => counts.has(ref))
    .map(datastore => ({ ...datastore, bytes: sizes.get(datastore.ref) ?? 0 }))
    .sort((a, b) => b.bytes - a.bytes)
  const chosen = choicesByRef(datastores, choices.datastores, 'datastores', 'datastore')
  const candidates = site.pools
    .filter(pool => pool.freeBytes > 0 && (pool.isShared || site.hosts.length === 1))
    .map(pool => ({ ...pool }))

  return datastores.map(({ ref, name, type, bytes }) => {
    const [wanted, entry] = [chosen.get(ref), withId(stored.datastores, ref)]
    const [emptiest] = candidates.sort((a, b) => b.freeBytes - a.freeBytes)
    const current = entry ? asMapped(site, entry, name) : decided(emptiest, 'proposed')
    const decision = wanted === undefined ? current : asChosen(site, wanted, 'datastores')
    const pool = withId(candidates, decision.choice)
    if (pool !== undefined) pool.freeBytes -= bytes
    const detail = `${formatSize(bytes)}${type ? ` on ${type}` : ''}`
    return { ref, name, detail, vms: counts.get(ref) ?? 0, ...decision }
  })
}

/** The disks that go to another pool than the rest of their datastore. */
export function planDisks({ inventory, stored, choices, site }: MappingInput): VmwareMappingItem[] {
  if (stored.disks.length === 0 && choices.disks === undefined) return []
  const disks = inventory.vms.flatMap(vm =>
    vm.disks.map(disk => ({ ref: diskRef(vm, disk), name: diskTitle(vm, disk), sizeBytes: disk.sizeBytes })),
  )
  const chosen = choicesByRef(disks, choices.disks, 'disks', 'disk')
  return disks.flatMap(({ ref, name, sizeBytes }) => {
    const [wanted, entry] = [chosen.get(ref), withId(stored.disks, ref)]
    if (wanted === 'datastore') return []
    const decision = wanted === undefined ? entry && asMapped(site, entry, name) : asChosen(site, wanted, 'disks')
    return decision ? { ref, name, detail: formatSize(sizeBytes), vms: 1, ...decision } : []
  })
}
