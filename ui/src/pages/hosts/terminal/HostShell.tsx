import { useCallback, useEffect, useRef, useState } from 'react'
import { apiUrl } from '../../../api/client.ts'
import { ConsoleFrame, ConsoleLayout } from '../../../components/console/ConsoleFrame.tsx'
import { socketUrl } from '../../../components/console/useConsoleLink.ts'
import { useTerminal } from '../../../components/console/useTerminal.ts'
import { useUnsaved } from '../../../stores/unsaved.ts'
import { Button } from '../../../ui/Button.tsx'

type Props = {
  host: { id: string; name: string }
  password: string | undefined
  /** With the reason if the shell was refused. It must be stable. */
  onClose: (refusal?: string) => void
}

const LEAVE = {
  title: 'Close the terminal?',
  message: 'The commands that are running in it are killed.',
  action: 'Close terminal',
}

/** One root shell. It never reconnects, and its output stays on display when it ends. Large: load it on demand. */
export default function HostShell({ host: { id, name }, password, onClose }: Props) {
  const screen = useRef<HTMLDivElement>(null)
  const socket = useRef<WebSocket | null>(null)
  const [status, setStatus] = useState<'connecting' | 'connected' | 'ended'>('connecting')
  useUnsaved(status === 'connected', LEAVE)
  const send = useCallback((text: string) => socket.current?.send(new TextEncoder().encode(text)), [])
  const terminal = useTerminal(screen, send)

  useEffect(() => {
    const term = terminal.current
    if (term === null) return
    const link = new WebSocket(socketUrl(apiUrl('/hosts/{id}/terminal/shell', { params: { id } })))
    link.binaryType = 'arraybuffer'
    const size = () => ({ columns: term.cols, rows: term.rows })
    const resized = term.onResize(() => socket.current?.send(JSON.stringify(size())))
    link.onopen = () => link.send(JSON.stringify({ ...size(), password }))
    link.onmessage = ({ data }) => {
      socket.current = link
      setStatus('connected')
      term.write(new Uint8Array(data))
    }
    link.onclose = ({ reason }) => {
      if (socket.current === null) return onClose(reason || 'The host could not be reached. Try again.')
      socket.current = null
      setStatus('ended')
      term.write(`\r\n${reason || 'The connection was lost.'}\r\n`)
    }
    return () => {
      resized.dispose()
      link.onclose = null
      link.close()
    }
  }, [id, password, onClose, terminal])

  return (
    <ConsoleLayout>
      <ConsoleFrame
        label={`Terminal of ${name}`}
        status={status}
        screen={screen}
        screenClass="m-2"
        tools={<Button onClick={() => onClose()}>Close terminal</Button>}
      />
    </ConsoleLayout>
  )
}
