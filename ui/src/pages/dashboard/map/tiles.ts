import type {
  FailurePreview,
  MapHost,
  MapVm,
  Recommendation,
  ZoneFailurePreview,
} from '../../../../../mgmt/api-types.ts'
import { formatMiB } from '../../../util/units.ts'

/** The colours of tiles, with their meaning. */
export const LOOKS = {
  idle: { label: 'Idle', colours: 'bg-tile-idle' },
  active: { label: 'Active', colours: 'bg-tile-active' },
  busy: { label: 'Busy', colours: 'bg-tile-busy' },
  slow: { label: 'Slow', colours: 'bg-tile-warn' },
  bad: { label: 'Very slow', colours: 'bg-tile-bad' },
  protected: { label: 'Protected', colours: 'bg-tile-ok' },
  unprotected: { label: 'Not protected', colours: 'bg-tile-warn' },
  paused: { label: 'Paused', colours: 'border border-dashed border-warn bg-warn-soft' },
  crashed: { label: 'Crashed', colours: 'border border-bad bg-bad-soft' },
  unknown: { label: 'Unknown', colours: 'border border-dashed border-bad bg-bad-soft' },
  leaves: { label: 'Fails over', colours: 'border border-dashed border-field' },
  arrives: { label: 'Restarts here', colours: 'bg-tile-ok' },
  stops: { label: 'Stays down', colours: 'bg-tile-bad' },
  pauses: { label: 'Is paused', colours: 'bg-tile-warn' },
  unaffected: { label: 'Not affected', colours: 'bg-tile-idle' },
  muted: { label: 'No match', colours: 'bg-sunken text-ink-3 *:text-ink-3' },
} as const
export type Look = keyof typeof LOOKS

export type Colouring = 'pressure' | 'protection'

/** What holds a slow VM back. */
export type Strain = { isSevere: boolean; cause: string }

export type Tile = { id: string; name: string; memoryMiB: number; look: Look; note: string }

export type View = {
  colouring: Colouring
  strains: ReadonlyMap<string, Strain>
  recommendations: readonly Recommendation[]
  failure: FailurePreview | ZoneFailurePreview | undefined
  /** While it is set, other VMs are muted. */
  matches: ((vm: MapVm) => boolean) | undefined
}

const [ACTIVE_FROM, BUSY_FROM] = [10, 50]

export const byName = new Intl.Collator('en', { numeric: true }).compare

function currently(vm: MapVm, { colouring, strains }: View): { look: Look; note?: string } {
  const { power, cpuPercent } = vm
  if (power === 'paused' || power === 'crashed' || power === 'unknown') return { look: power, note: LOOKS[power].label }
  if (colouring === 'protection') return { look: vm.protected ? 'protected' : 'unprotected' }
  const strain = strains.get(vm.id)
  if (strain) return { look: strain.isSevere ? 'bad' : 'slow', note: strain.cause }
  return { look: (cpuPercent ?? 0) >= BUSY_FROM ? 'busy' : (cpuPercent ?? 0) >= ACTIVE_FROM ? 'active' : 'idle' }
}

/** The tiles of each host, largest first. VMs that are off take no memory, and have none. */
export function tilesOf(hosts: readonly MapHost[], view: View): Tile[][] {
  const { failure, matches } = view
  const names = new Map(hosts.map(({ id, name }) => [id, name]))
  const failedIds = failure && ('zone' in failure ? failure.hostIds : [failure.hostId])
  const failing = hosts.flatMap(({ id, vms }) => (failedIds?.includes(id) ? vms : []))
  const affected = new Map(failure?.vms.map(vm => [vm.id, vm]))
  const recommended = new Map(view.recommendations.map(({ vmId, toName }) => [vmId, toName]))

  const shown = (vm: MapVm): { look: Look; note?: string } => {
    const { outcome, targetId } = affected.get(vm.id) ?? {}
    if (outcome === 'restarts') return { look: 'leaves', note: `→\u00a0${names.get(targetId ?? '')}` }
    if (outcome !== undefined) return { look: outcome, note: LOOKS[outcome].label }
    const now = currently(vm, view)
    if (failure) return vm.power === 'running' && !failing.includes(vm) ? { look: 'unaffected' } : now
    return recommended.has(vm.id) ? { ...now, note: `→\u00a0${recommended.get(vm.id)}` } : now
  }
  const tile = (vm: MapVm, { look, note } = shown(vm)): Tile => ({
    id: vm.id,
    name: vm.name,
    memoryMiB: vm.memoryMiB,
    look: matches && !matches(vm) ? 'muted' : look,
    note: note ?? formatMiB(vm.memoryMiB),
  })

  return hosts.map(({ id, vms }) =>
    [
      ...vms.filter(({ power }) => power !== 'off').map(vm => tile(vm)),
      ...failing
        .filter(vm => affected.get(vm.id)?.targetId === id)
        .map(vm => tile(vm, { look: 'arrives', note: `from ${names.get(affected.get(vm.id)?.hostId ?? '')}` })),
    ].sort((a, b) => b.memoryMiB - a.memoryMiB || byName(a.name, b.name)),
  )
}
