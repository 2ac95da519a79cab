import { X } from 'lucide-react'
import {
  type DragEvent,
  type KeyboardEvent,
  type MouseEvent,
  type ReactNode,
  type SyntheticEvent,
  useEffect,
  useRef,
  useState,
} from 'react'
import type { MapVm } from '../../../../../mgmt/api-types.ts'
import type { Point } from '../../../actions/useActions.ts'
import { ButtonLink, useNavigateTo } from '../../../components/Link.tsx'
import { Button } from '../../../ui/Button.tsx'
import { paths } from '../../../util/paths.ts'
import { dragStore } from './stores.ts'
import { VmDetails } from './VmDetails.tsx'

const STEPS: Record<string, 'previousElementSibling' | 'nextElementSibling'> = {
  ArrowLeft: 'previousElementSibling',
  ArrowUp: 'previousElementSibling',
  ArrowRight: 'nextElementSibling',
  ArrowDown: 'nextElementSibling',
}

const tileOf = ({ target }: SyntheticEvent) =>
  target instanceof Element ? target.closest<HTMLElement>('[data-vm]') : null

type Props = {
  find: (id: string) => { vm: MapVm; hostId: string; remark: string | undefined } | undefined
  onMenu: (vmId: string, at: Point) => void
  /** Absent when the user cannot migrate VMs, or there is no other host. */
  onMigrate: ((vmId: string) => void) | undefined
  children: ReactNode
}

/** Mouse, keyboard and touch for all elements with `data-vm` inside it. */
export function VmPointer({ find, onMenu, onMigrate, children }: Props) {
  const go = useNavigateTo()
  const [pointed, setPointed] = useState<{ id: string; rect: DOMRect } | null>(null)
  const [tapped, setTapped] = useState('')
  const isTouch = useRef(false)
  const leave = () => setPointed(null)

  useEffect(() => {
    // The details would stay behind, unless it is the keyboard that scrolls a tile into view.
    const follow = () => {
      const tile = document.querySelector<HTMLElement>('[data-vm]:focus-visible')
      setPointed(shown => shown && tile && { id: tile.dataset.vm ?? '', rect: tile.getBoundingClientRect() })
    }
    addEventListener('scroll', follow, { capture: true, passive: true })
    return () => removeEventListener('scroll', follow, { capture: true })
  }, [])

  const point = (event: SyntheticEvent) => {
    const tile = isTouch.current ? null : tileOf(event)
    setPointed(tile && { id: tile.dataset.vm ?? '', rect: tile.getBoundingClientRect() })
  }
  const click = (event: MouseEvent) => {
    const id = tileOf(event)?.dataset.vm
    if (id === undefined || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return
    event.preventDefault()
    // A finger cannot hover or drag, and may miss a small tile.
    if (isTouch.current) setTapped(id)
    else go(paths.vm(id))
  }
  const menu = (event: MouseEvent) => {
    const id = tileOf(event)?.dataset.vm
    if (id === undefined) return
    event.preventDefault()
    leave()
    onMenu(id, { clientX: event.clientX, clientY: event.clientY })
  }
  const press = (event: KeyboardEvent) => {
    isTouch.current = false
    const tile = tileOf(event)
    if (tile === null || event.metaKey || event.ctrlKey || event.altKey) return
    const step = STEPS[event.key]
    if (event.key === 'Escape') return leave()
    if (step) {
      const next = tile[step]
      if (next instanceof HTMLElement) next.focus()
    } else if (event.key.toLowerCase() === 'm' && onMigrate) onMigrate(tile.dataset.vm ?? '')
    else return
    event.preventDefault()
  }
  const drag = (event: DragEvent) => {
    const found = find(tileOf(event)?.dataset.vm ?? '')
    leave()
    if (found === undefined || onMigrate === undefined) return
    event.dataTransfer.effectAllowed = 'move'
    dragStore.set({ id: found.vm.id, name: found.vm.name, hostId: found.hostId })
  }

  const [hovered, chosen] = [pointed && find(pointed.id), find(tapped)]
  return (
    <>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: it only receives the events of the links inside it */}
      <div
        onPointerOver={event => {
          isTouch.current = event.pointerType === 'touch'
          point(event)
        }}
        onPointerLeave={leave}
        onFocus={point}
        onBlur={leave}
        onClick={click}
        onContextMenu={menu}
        onKeyDown={press}
        onDragStart={drag}
        onDragEnd={() => dragStore.set(null)}
      >
        {children}
      </div>
      {pointed && hovered && (
        <VmDetails {...hovered} beside={pointed.rect}>
          {onMigrate && <p className="mt-1 text-ink-3">To migrate it, drag it to a host, or focus it and press M.</p>}
        </VmDetails>
      )}
      {chosen && (
        <VmDetails {...chosen}>
          <div className="mt-2 flex gap-2">
            <ButtonLink href={paths.vm(tapped)} variant="primary">
              Open
            </ButtonLink>
            {onMigrate && (
              <Button
                onClick={() => {
                  onMigrate(tapped)
                  setTapped('')
                }}
              >
                Migrate…
              </Button>
            )}
            <Button variant="ghost" icon={<X />} aria-label="Close" className="ml-auto" onClick={() => setTapped('')} />
          </div>
        </VmDetails>
      )}
    </>
  )
}
