import { FitAddon } from '@xterm/addon-fit'
import { Terminal } from '@xterm/xterm'
import '@xterm/xterm/css/xterm.css'
import { type RefObject, useEffect, useRef } from 'react'
import { TERMINAL_OPTIONS } from './terminal-options.ts'

/** Creates a terminal that fills `host`; null until it is mounted. */
export function useTerminal(host: RefObject<HTMLDivElement | null>, send: (text: string) => void) {
  const terminal = useRef<Terminal | null>(null)
  useEffect(() => {
    const element = host.current
    if (!element) return
    const term = new Terminal(TERMINAL_OPTIONS)
    const fit = new FitAddon()
    term.loadAddon(fit)
    term.open(element)
    fit.fit()
    // Only the frame is in the tab order: Enter moves into the terminal, Tab moves on.
    if (term.textarea) term.textarea.tabIndex = -1
    const typed = term.onData(send)
    const observer = new ResizeObserver(() => fit.fit())
    observer.observe(element)
    terminal.current = term
    return () => {
      observer.disconnect()
      typed.dispose()
      term.dispose()
      terminal.current = null
    }
  }, [host, send])
  return terminal
}
