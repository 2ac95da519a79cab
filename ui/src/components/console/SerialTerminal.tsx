import { Eraser } from 'lucide-react'
import { type ReactNode, useCallback, useRef } from 'react'
import { IconButton } from '../../ui/IconButton.tsx'
import { ConsoleFrame } from './ConsoleFrame.tsx'
import { consoleUrl, type LinkEvents, useConsoleLink } from './useConsoleLink.ts'
import { useTerminal } from './useTerminal.ts'

/** `children` are further buttons of the toolbar. */
export type SerialProps = { vmId: string; vmName: string; children?: ReactNode }

/** Terminal for a VM's serial port. Large: load it through `SerialConsole`. */
export default function SerialTerminal({ vmId, vmName, children }: SerialProps) {
  const screen = useRef<HTMLDivElement>(null)
  const socket = useRef<WebSocket | null>(null)
  const encoder = useRef(new TextEncoder())
  const send = useCallback((text: string) => {
    if (socket.current?.readyState === WebSocket.OPEN) socket.current.send(encoder.current.encode(text))
  }, [])
  const terminal = useTerminal(screen, send)

  const connect = useCallback(
    ({ opened, closed }: LinkEvents) => {
      const link = new WebSocket(consoleUrl(vmId, 'serial'))
      link.binaryType = 'arraybuffer'
      link.addEventListener('open', opened)
      link.addEventListener('message', event => {
        terminal.current?.write(event.data instanceof ArrayBuffer ? new Uint8Array(event.data) : String(event.data))
      })
      link.addEventListener('close', closed)
      socket.current = link
      return () => {
        link.close()
        socket.current = null
      }
    },
    [vmId, terminal],
  )
  const { status, retryNow } = useConsoleLink(connect)
  return (
    <ConsoleFrame
      label={`Serial terminal of ${vmName}`}
      status={status}
      onRetry={retryNow}
      screen={screen}
      screenClass="p-2"
      tools={
        <>
          {children}
          <IconButton label="Clear" icon={<Eraser />} onClick={() => terminal.current?.clear()} />
        </>
      }
    />
  )
}
