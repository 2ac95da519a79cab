import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useEffect, useRef, useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { Link } from '../../../components/Link.tsx'
import { vmWords } from '../../../search/words.ts'
import { FilterBox } from '../../../table/Toolbar.tsx'
import { useRows } from '../../../table/useRows.ts'
import { useView } from '../../../table/useView.ts'
import { Elided } from '../../../ui/Elided.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { useVmColumns } from '../useVmColumns.ts'
import { isOn, stateView } from '../vm-state.ts'
import { picture } from './pictures.ts'

/** More would not be useful; filters show the others. */
const MAX_SHOWN = 200
const BY_NAME = { id: 'name', desc: false }

/** Whether an element has been visible. */
function useSeen() {
  const ref = useRef<HTMLAnchorElement>(null)
  const [isSeen, setSeen] = useState(false)
  useEffect(() => {
    const element = ref.current
    if (element === null || isSeen) return
    const observer = new IntersectionObserver(entries => {
      if (entries.some(entry => entry.isIntersecting)) setSeen(true)
    })
    observer.observe(element)
    return () => observer.disconnect()
  }, [isSeen])
  return { ref, isSeen }
}

function Picture({ vm, isSeen }: { vm: Vm; isSeen: boolean }) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const { data } = useQuery({ ...picture(vm.id), enabled: isSeen && isOn(vm) })
  useEffect(() => {
    const element = canvas.current
    if (element === null || data === undefined) return
    element.width = data.width
    element.height = data.height
    element.getContext('2d')?.drawImage(data, 0, 0)
  }, [data])
  return <canvas ref={canvas} aria-hidden className="size-full object-contain" />
}

function Tile({ vm }: { vm: Vm }) {
  const { ref, isSeen } = useSeen()
  return (
    <li>
      <Link ref={ref} href={paths.vm(vm.id, 'console')} className="block overflow-hidden rounded-md border">
        <span className="block aspect-video bg-black">{isOn(vm) && <Picture vm={vm} isSeen={isSeen} />}</span>
        <span className="flex min-h-9 items-center justify-between gap-2 px-3">
          <span title={vm.name} className="min-w-0 font-medium">
            <Elided name={vm.name} />
          </span>
          <StateBadge {...stateView(vm)} />
        </span>
      </Link>
    </li>
  )
}

/** The screens of VMs side by side. */
export function ScreensView({ vms, toolbar }: { vms: readonly Vm[]; toolbar: ReactNode }) {
  const { query, setQuery } = useView('', undefined)
  const matching = useRows({ columns: useVmColumns().columns, rows: vms, query, sort: BY_NAME, words: vmWords })
  const shown = matching.slice(0, MAX_SHOWN)
  return (
    <>
      <div className="flex min-h-11 shrink-0 flex-wrap items-center justify-between gap-2 px-5 pb-2">
        <FilterBox label="Filter virtual machines" value={query} onChange={setQuery} />
        {toolbar}
      </div>
      <div className="min-h-0 flex-1 overflow-y-auto px-5 pb-5">
        <ul aria-label="Screens" className="grid grid-cols-[repeat(auto-fill,minmax(14rem,1fr))] gap-4">
          {shown.map(vm => (
            <Tile key={vm.id} vm={vm} />
          ))}
        </ul>
        {shown.length === 0 && <p className="pt-4 text-center text-ink-3">No VM matches the filter.</p>}
        {matching.length > shown.length && (
          <p className="pt-4 text-center text-ink-3">
            The first {MAX_SHOWN} of {matching.length}. Filter by name, status, host or tag to see others.
          </p>
        )}
      </div>
    </>
  )
}
