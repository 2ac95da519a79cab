import type { Vm } from '../../../mgmt/api-types.ts'
import type { Client } from '../../client/client.ts'
import { isInteractive, say } from '../terminal.ts'
import { openConsole } from './socket.ts'

/** Ctrl+], as in telnet and virsh. */
const ESCAPE = 0x1d

export async function attachTerminal(client: Client, vm: Vm): Promise<void> {
  const { socket, closed } = openConsole(client, vm.id, 'serial')
  socket.on('message', (bytes: Buffer) => process.stdout.write(bytes))
  const left = new Promise<void>(resolve =>
    socket.on('open', () => {
      if (isInteractive()) process.stdin.setRawMode(true)
      say(`Connected to the serial console of ${vm.name}. Press Ctrl+] to leave.`)
      process.stdin.on('data', (bytes: Buffer) => {
        const end = bytes.indexOf(ESCAPE)
        if (end < 0) socket.send(bytes)
        else socket.send(bytes.subarray(0, end), () => resolve())
      })
    }),
  )
  try {
    await Promise.race([closed, left])
    say('')
  } finally {
    if (isInteractive()) process.stdin.setRawMode(false)
    process.stdin.destroy()
    socket.terminate()
  }
}
