import { useCallback, useEffect, useRef, useState } from 'react'
import { apiUrl } from '../../api/client.ts'
import { backoffMs } from './backoff.ts'

export type LinkStatus = 'connecting' | 'connected' | 'waiting'

export type LinkEvents = { opened: () => void; closed: () => void }

/**
 * Keeps a console connected. `connect` reports when the connection opens and closes, and returns a function to close
 * it; it is called again after increasing delays when the connection is lost. `connect` must be stable.
 */
export function useConsoleLink(connect: (events: LinkEvents) => () => void) {
  const [status, setStatus] = useState<LinkStatus>('connecting')
  const [round, setRound] = useState(0)
  const failures = useRef(0)

  // biome-ignore lint/correctness/useExhaustiveDependencies: a new round is what makes it connect again
  useEffect(() => {
    let over = false
    let timer: ReturnType<typeof setTimeout> | undefined
    setStatus('connecting')
    const end = connect({
      opened: () => {
        if (over) return
        failures.current = 0
        setStatus('connected')
      },
      closed: () => {
        if (over || timer) return
        failures.current++
        setStatus('waiting')
        timer = setTimeout(() => setRound(current => current + 1), backoffMs(failures.current))
      },
    })
    return () => {
      over = true
      clearTimeout(timer)
      end()
    }
  }, [connect, round])

  const retryNow = useCallback(() => {
    failures.current = 0
    setRound(current => current + 1)
  }, [])
  return { status, retryNow }
}

export const socketUrl = (path: string): string =>
  `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}${path}`

/** WebSocket URL of a VM's console. */
export const consoleUrl = (vmId: string, which: 'vnc' | 'serial'): string =>
  socketUrl(apiUrl(`/vms/{id}/console/${which}`, { params: { id: vmId } }))
