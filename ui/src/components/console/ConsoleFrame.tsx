import { Maximize, Minimize, RefreshCw } from 'lucide-react'
import { type KeyboardEvent, type ReactNode, type Ref, useEffect, useRef } from 'react'
import { Button } from '../../ui/Button.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Spinner } from '../../ui/Spinner.tsx'
import { cx } from '../../util/cx.ts'
import { focusConsole, focusConsoleUnlessTyping, returnKeys } from './console-focus.ts'
import { NO_CHORD, nextChord } from './release-chord.ts'
import type { LinkStatus } from './useConsoleLink.ts'
import { useFullscreen } from './useFullscreen.ts'

type Props = {
  /** Label for screen readers: "Screen of web-1". */
  label: string
  status: LinkStatus | 'ended'
  /** Absent where reconnecting would lose what the user is doing. */
  onRetry?: () => void
  /** Container for the screen or terminal; React renders nothing into it. */
  screen: Ref<HTMLDivElement>
  /** Additional buttons, left of the common ones. */
  tools: ReactNode
  screenClass?: string
}

const STATUS_TEXT: Record<Props['status'], string> = {
  connecting: 'Connecting…',
  connected: 'Connected',
  waiting: 'Connection lost, reconnecting…',
  ended: 'Disconnected',
}

/** Holds a console and the panel beside it, which stays there in full screen. */
export function ConsoleLayout({ children, panel }: { children: ReactNode; panel?: ReactNode }) {
  return (
    <div className="flex h-full min-h-100 bg-panel has-data-full:fixed has-data-full:inset-0 has-data-full:z-30 max-md:flex-col">
      <div className="flex min-h-0 min-w-0 flex-1 flex-col">{children}</div>
      {panel}
    </div>
  )
}

/** Common frame of all consoles: toolbar, status, full screen, and entering and leaving by keyboard. */
export function ConsoleFrame({ label, status, onRetry, screen, tools, screenClass }: Props) {
  const { full, toggle } = useFullscreen()
  const chord = useRef(NO_CHORD)
  const entrance = useRef<HTMLElement>(null)
  useEffect(() => {
    if (status === 'connected') focusConsoleUnlessTyping()
  }, [status])

  const trackChord = (event: KeyboardEvent) => {
    if (event.type !== 'keydown' && event.type !== 'keyup') return
    const next = nextChord(chord.current, event.type, event.code)
    chord.current = next.chord
    if (next.released) entrance.current?.focus()
  }
  const enter = (event: KeyboardEvent) => {
    if (event.target !== event.currentTarget || event.key !== 'Enter') return
    event.preventDefault()
    focusConsole()
  }
  return (
    <div onClickCapture={returnKeys} data-full={full || undefined} className="@container flex min-h-0 flex-1 flex-col">
      <div className="flex min-h-11 shrink-0 flex-wrap items-center gap-1.5 border-b px-5 py-1.5 @max-[40rem]:gap-0.5 @max-[40rem]:pr-0.5 @max-[40rem]:pl-3">
        <span role="status" className="mr-auto inline-flex items-center gap-1.5 text-xs text-ink-2">
          {status === 'connected' || status === 'ended' ? (
            <span aria-hidden className={cx('size-2 rounded-full', status === 'ended' ? 'bg-ink-3' : 'bg-ok')} />
          ) : (
            <Spinner className="size-3 text-info" />
          )}
          {STATUS_TEXT[status]}
          {status === 'connected' && (
            <span className="text-ink-3 pointer-coarse:hidden @max-[54rem]:hidden">
              · Ctrl+Alt releases the keyboard
            </span>
          )}
        </span>
        {tools}
        {onRetry && <IconButton label="Reconnect" icon={<RefreshCw />} onClick={onRetry} />}
        <IconButton
          label={full ? 'Leave full screen' : 'Full screen'}
          icon={full ? <Minimize /> : <Maximize />}
          onClick={() => void toggle()}
        />
      </div>
      <section
        ref={entrance}
        aria-label={`${label}. Press Enter to send keys to it; press Ctrl and Alt together to release the keyboard.`}
        // Reachable by Tab, because the console captures all keys once it has the focus.
        // biome-ignore lint/a11y/noNoninteractiveTabindex: see above
        tabIndex={0}
        onKeyDown={enter}
        onKeyDownCapture={trackChord}
        onKeyUpCapture={trackChord}
        className="relative min-h-0 flex-1 bg-black outline-offset-[-3px]"
      >
        <div ref={screen} data-console className={cx('absolute inset-0', screenClass)} />
        {status === 'waiting' && (
          <div className="absolute inset-0 flex flex-col items-center justify-center gap-3 bg-black/70 text-center text-sm text-white">
            <p>The connection to the console was lost. Reconnecting…</p>
            <Button icon={<RefreshCw />} onClick={onRetry}>
              Retry now
            </Button>
          </div>
        )}
      </section>
    </div>
  )
}
