import { useQuery } from '@tanstack/react-query'
import { useDeferredValue, useLayoutEffect, useMemo, useRef, useState } from 'react'
import type { MapHost, MapVm, Recommendation } from '../../../../../mgmt/api-types.ts'
import { zonesOf } from '../../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { failurePreview, zoneFailurePreview } from '../../../api/map-queries.ts'
import { queries } from '../../../api/queries.ts'
import { useSearchParam } from '../../../components/page.ts'
import { useStore } from '../../../stores/create-store.ts'
import { FailureSummary } from './FailureSummary.tsx'
import { HostCard } from './HostCard.tsx'
import { GAP, layoutOf } from './layout.ts'
import { MapToolbar } from './MapToolbar.tsx'
import { highlightStore } from './stores.ts'
import { type Strain, tilesOf } from './tiles.ts'
import { useVmActions } from './useVmActions.ts'
import { VmPointer } from './VmPointer.tsx'
import { Witnesses } from './Witnesses.tsx'
import { ZoneSection } from './ZoneSection.tsx'

/** The tiles of this many hosts are drawn first. */
const FIRST_SCREENFUL = 12

/** Stands for a zone where the URL otherwise has the id of a failing host. */
const zoneId = (zone: string | undefined) => `zone:${zone ?? ''}`

function useWidth() {
  const ref = useRef<HTMLElement>(null)
  const [width, setWidth] = useState(0)
  useLayoutEffect(() => {
    const element = ref.current
    if (element === null) return
    setWidth(element.clientWidth)
    const observer = new ResizeObserver(() => setWidth(element.clientWidth))
    observer.observe(element)
    return () => observer.disconnect()
  }, [])
  return [ref, width] as const
}

/** Which VMs stand out: those of the pool or network that is pointed at, or those with this text in their name. */
function useMatches(typed: string) {
  const text = useDeferredValue(typed.trim().toLowerCase())
  const used = useDeferredValue(useStore(highlightStore))
  return useMemo(() => {
    if (used !== null) return (vm: MapVm) => vm.poolIds.includes(used) || vm.networkIds.includes(used)
    return text === '' ? undefined : (vm: MapVm) => vm.name.toLowerCase().includes(text)
  }, [text, used])
}

type Props = {
  hosts: readonly MapHost[]
  strains: ReadonlyMap<string, Strain>
  recommendations: readonly Recommendation[]
}

/** All hosts, with their VMs as tiles. */
export function MapView({ hosts, strains, recommendations }: Props) {
  const [ref, width] = useWidth()
  const [colour, setColour] = useSearchParam('colour', 'pressure')
  const [failId, setFailId] = useSearchParam('fail', '')
  const [typed, setTyped] = useState('')
  const { migrate, openMenu } = useVmActions()
  const members = useQuery(queries.cluster()).data?.members ?? []
  const witnesses = members.filter(({ role }) => role === 'witness')
  const zoneOf = new Map(members.map(({ id, zone }) => [id, zone]))
  const byZone = Map.groupBy(hosts, ({ id }) => zoneOf.get(id))
  const zones = zonesOf(members).filter(zone => byZone.has(zone))
  const failingHost = [...hosts, ...witnesses].find(({ id }) => id === failId)
  const failingZone = zones.find(zone => zoneId(zone) === failId)
  const ofHost = useQuery({ ...failurePreview(failId), enabled: failingHost !== undefined })
  const ofZone = useQuery({ ...zoneFailurePreview(failingZone ?? ''), enabled: failingZone !== undefined })
  const [failing, preview] = failingZone ? [`the zone ${failingZone}`, ofZone] : [failingHost?.name, ofHost]
  const failure = failing && !preview.isError ? preview.data : undefined
  const colouring = colour === 'protection' ? colour : 'pressure'
  const matches = useMatches(typed)
  const drawn = useDeferredValue(Number.POSITIVE_INFINITY, FIRST_SCREENFUL)
  const tiles = useMemo(
    () => tilesOf(hosts, { colouring, strains, recommendations, failure, matches }),
    [hosts, colouring, strains, recommendations, failure, matches],
  )
  const layout = layoutOf(width, tiles, Math.max(0, ...[...byZone.values()].map(({ length }) => length)))
  const mayMigrate = useDenied('vms:write') === null && hosts.length > 1
  const onWhatIf = hosts.length + witnesses.length > 1 ? setFailId : undefined

  const find = (id: string) => {
    const host = id === '' ? undefined : hosts.find(({ vms }) => vms.some(vm => vm.id === id))
    const vm = host?.vms.find(each => each.id === id)
    const recommended = recommendations.find(({ vmId }) => vmId === id)
    const remark =
      failure?.vms.find(each => each.id === id)?.reason ??
      strains.get(id)?.cause ??
      (recommended && `Recommended: migrate it to ${recommended.toName}.`)
    return host && vm && { vm, hostId: host.id, remark }
  }

  const cardsOf = (shown: readonly MapHost[]) => (
    <div className="grid" style={{ gap: GAP, gridTemplateColumns: `repeat(${layout.columns}, minmax(0, 1fr))` }}>
      {width > 0 &&
        shown.map((host, index) => (
          <HostCard
            key={host.id}
            host={host}
            tiles={index < drawn ? tiles[hosts.indexOf(host)] : undefined}
            layout={layout}
            isFailing={failId === host.id || failId === zoneId(zoneOf.get(host.id))}
            onWhatIf={onWhatIf}
            onDrop={migrate}
          />
        ))}
    </div>
  )

  return (
    <section ref={ref} aria-label="Map" className="flex flex-col gap-2">
      <MapToolbar
        hosts={hosts}
        tiles={tiles}
        colouring={colouring}
        onColouring={setColour}
        isPreview={failure !== undefined}
        text={typed}
        onText={setTyped}
      />
      <VmPointer find={find} onMenu={openMenu} onMigrate={mayMigrate ? migrate : undefined}>
        {zones.length === 0
          ? cardsOf(hosts)
          : [...zones, undefined].map(zone => {
              const [id, own] = [zoneId(zone), byZone.get(zone)]
              return (
                own && (
                  <ZoneSection
                    key={id}
                    zone={zone}
                    hosts={own}
                    isFailing={id === failId}
                    onWhatIf={() => setFailId(id === failId ? '' : id)}
                  >
                    {cardsOf(own)}
                  </ZoneSection>
                )
              )
            })}
      </VmPointer>
      <Witnesses witnesses={witnesses} onWhatIf={setFailId} />
      {failing && <FailureSummary subject={failing} query={preview} onClose={() => setFailId('')} />}
    </section>
  )
}
