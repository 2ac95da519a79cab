import { Unplug } from 'lucide-react'
import { type DragEvent, type ReactNode, useState } from 'react'
import type { MapHost } from '../../../../../mgmt/api-types.ts'
import { Link, TextLink } from '../../../components/Link.tsx'
import { useStore } from '../../../stores/create-store.ts'
import type { Tone } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { cx } from '../../../util/cx.ts'
import { paths } from '../../../util/paths.ts'
import { formatBytes, plural } from '../../../util/units.ts'
import { browserHref } from '../../../util/visited-site.ts'
import { isRunning } from '../summary.ts'
import type { Layout } from './layout.ts'
import { dragStore } from './stores.ts'
import { Tiles } from './Tiles.tsx'
import { byName, type Tile } from './tiles.ts'

/** The height of a card without its tiles, for those that the browser skips because they are out of sight. */
const FRAME_HEIGHT = 108
const NAMED_OFF = 2

function problemOf({ status, maintenance }: MapHost): { tone: Tone; label: string } | undefined {
  if (status === 'offline') return { tone: 'bad', label: 'Not responding' }
  if (status === 'shutting-down') return { tone: 'warn', label: 'Shutting down' }
  return maintenance === 'off' ? undefined : { tone: 'warn', label: 'Maintenance mode' }
}

function Usage({ label, share, title }: { label: string; share: number; title: string }) {
  const percent = Math.round(100 * Math.min(1, share || 0))
  return (
    <span title={title} className="flex min-w-0 flex-1 items-center gap-1.5">
      {label}
      <span aria-hidden className="h-1 flex-1 overflow-hidden rounded-full bg-active">
        <span
          className={cx('block h-full', percent >= 92 ? 'bg-bad' : percent >= 80 ? 'bg-warn' : 'bg-accent')}
          style={{ width: `${percent}%` }}
        />
      </span>
      <span className="num whitespace-nowrap text-ink-2">{percent} %</span>
    </span>
  )
}

function Footer({ host: { id, vms } }: { host: MapHost }) {
  const off = vms.filter(({ power }) => power === 'off').sort((a, b) => byName(a.name, b.name))
  const running = vms.filter(isRunning).length
  return (
    <div className="flex h-8 items-center gap-1.5 px-3 text-xs whitespace-nowrap text-ink-3">
      <Link href={paths.host(id, 'vms')} className="num mr-auto hover:text-ink hover:underline">
        {running === vms.length ? plural(running, 'VM') : `${running} of ${vms.length} running`}
      </Link>
      {off.length > 0 && (off.length > NAMED_OFF ? `${off.length} off` : 'Off:')}
      {off.length <= NAMED_OFF &&
        off.map(vm => (
          <a
            key={vm.id}
            href={browserHref(paths.vm(vm.id))}
            data-vm={vm.id}
            className="truncate rounded-xs bg-hover px-1.5 text-ink-2"
          >
            {vm.name}
          </a>
        ))}
    </div>
  )
}

/** Covers a card while a VM of another host is dragged. */
function DropTarget({ host, onDrop }: { host: MapHost; onDrop: (vmId: string, hostId: string) => void }) {
  const dragged = useStore(dragStore)
  const [isOver, setOver] = useState(false)
  if (dragged === null || dragged.hostId === host.id || problemOf(host)) return null
  const over = (event: DragEvent) => {
    event.preventDefault()
    event.dataTransfer.dropEffect = 'move'
    setOver(true)
  }
  const drop = (event: DragEvent) => {
    event.preventDefault()
    setOver(false)
    dragStore.set(null)
    onDrop(dragged.id, host.id)
  }
  return (
    <div
      aria-hidden
      onDragEnter={over}
      onDragOver={over}
      onDragLeave={() => setOver(false)}
      onDrop={drop}
      className={cx(
        'absolute inset-0 z-10 flex items-center justify-center rounded-md border border-accent p-4',
        isOver ? 'bg-accent-soft/80' : 'border-dashed',
      )}
    >
      {isOver && (
        <span className="pointer-events-none truncate rounded-sm bg-solid px-2 py-1 font-medium text-on-solid">
          Migrate {dragged.name} to {host.name}
        </span>
      )}
    </div>
  )
}

type Props = {
  host: MapHost
  /** Undefined while they wait for the first screenful to be drawn. */
  tiles: readonly Tile[] | undefined
  layout: Layout
  /** The map shows what happens if this host fails. */
  isFailing: boolean
  /** Absent when there is no other host. */
  onWhatIf: ((hostId: string) => void) | undefined
  onDrop: (vmId: string, hostId: string) => void
}

export function HostCard({ host, tiles, layout, isFailing, onWhatIf, onDrop }: Props) {
  const { id, name, status, threads, cpuPercent, memoryBytes, memoryUsedBytes } = host
  const problem = problemOf(host)
  const isDown = status === 'offline'
  const memory = `${formatBytes(memoryUsedBytes)} of ${formatBytes(memoryBytes)}`
  const usage: ReactNode = isDown ? (
    <TextLink href={paths.cluster()}>Failover and recovery</TextLink>
  ) : (
    <>
      <Usage label="CPU" share={cpuPercent / 100} title={plural(threads, 'thread')} />
      <Usage label="Memory" share={memoryUsedBytes / memoryBytes} title={memory} />
    </>
  )
  return (
    <section
      aria-label={`Host ${name}`}
      className={cx(
        'relative min-w-0 rounded-md border [content-visibility:auto]',
        (isDown || isFailing) && 'border-bad',
      )}
      style={{ containIntrinsicHeight: FRAME_HEIGHT + layout.height }}
    >
      <div className="flex h-10 items-center gap-2 pr-1.5 pl-3">
        {!problem && <span role="img" aria-label="Online" className="size-2 shrink-0 rounded-full bg-ok" />}
        <h3 className="min-w-0 truncate font-medium">
          <Link href={paths.host(id)} className="hover:underline">
            {name}
          </Link>
        </h3>
        <span className="mr-auto text-xs">{problem && <StateBadge {...problem} />}</span>
        {onWhatIf && !isDown && (
          <Button
            size="sm"
            variant={isFailing ? 'default' : 'ghost'}
            icon={<Unplug />}
            aria-label={`${name}: What if it fails?`}
            title={`What if ${name} fails?`}
            aria-pressed={isFailing}
            onClick={() => onWhatIf(isFailing ? '' : id)}
          >
            {problem || layout.width < 270 ? null : 'What if it fails?'}
          </Button>
        )}
      </div>
      <div className="flex h-7 items-start gap-4 px-3 text-xs text-ink-3">{usage}</div>
      <div className="relative mr-1.5 ml-2.5 rounded-xs" style={{ height: layout.height }}>
        {tiles && <Tiles tiles={tiles} layout={layout} />}
        {tiles?.length === 0 && (
          <p className="mr-1 flex h-full items-center justify-center rounded-xs bg-sunken text-ink-3">No running VMs</p>
        )}
      </div>
      <Footer host={host} />
      <DropTarget host={host} onDrop={onDrop} />
    </section>
  )
}
