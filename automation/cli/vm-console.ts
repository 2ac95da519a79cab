import type { Command } from 'commander'
import type { Vm } from '../../ui/src/api/types.ts'
import { ApiFailure, failure } from '../client/errors.ts'
import { connectionLost, refusalOf } from '../client/http.ts'
import { Session, segment } from './session.ts'
import { isInteractive, say } from './terminal.ts'

/** Ctrl+], as in telnet and virsh. */
const ESCAPE = 0x1d
const NORMAL_CLOSURE = 1000
/** The host closes with 4000 plus the HTTP status. */
const CLOSE_CODES: Record<number, string> = { 4401: 'unauthenticated', 4404: 'not_found', 4409: 'illegal_state' }

async function attach({ client }: Session, name: string): Promise<void> {
  const { WebSocket } = await import('ws')
  const vm = await client.get<Vm>(`/vms/${segment(name)}`)
  const socket = new WebSocket(`${client.origin}/api/v1/vms/${vm.id}/console/serial`, {
    agent: client.agent,
    headers: client.credentials,
    handshakeTimeout: 30_000,
  })
  try {
    await new Promise<void>((resolve, reject) => {
      socket.on('error', error => reject(error instanceof ApiFailure ? error : connectionLost(error)))
      socket.on('unexpected-response', (_, response) => refusalOf(response).then(reject, reject))
      socket.on('message', (bytes: Buffer) => process.stdout.write(bytes))
      socket.on('close', (code, reason) => {
        if (code === NORMAL_CLOSURE) resolve()
        else reject(failure(CLOSE_CODES[code] ?? 'connection_lost', String(reason) || 'The connection was lost.'))
      })
      socket.on('open', () => {
        if (isInteractive()) process.stdin.setRawMode(true)
        say(`Connected to the serial console of ${vm.name}. Press Ctrl+] to leave.`)
        process.stdin.on('data', (bytes: Buffer) => {
          const end = bytes.indexOf(ESCAPE)
          if (end < 0) socket.send(bytes)
          else socket.send(bytes.subarray(0, end), () => resolve())
        })
      })
    })
    say('')
  } finally {
    if (isInteractive()) process.stdin.setRawMode(false)
    process.stdin.destroy()
    socket.terminate()
  }
}

export function consoleCommand(command: Command): void {
  command
    .description('Connect to the serial console')
    .argument('<vm>')
    .action((name: string) => attach(new Session(command), name))
}
