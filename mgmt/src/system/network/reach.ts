import { lookup } from 'node:dns/promises'
import { connect } from 'node:net'

/** Finding and reaching other machines. */

/** The discard service, which no host runs. */
const CLOSED_PORT = 9

/** True when packets reach a machine and come back. Its kernel's refusal proves that, and needs no process on either side. */
export function responds(address: string, timeoutMs: number, port = CLOSED_PORT): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect({ host: address, port, timeout: timeoutMs })
    const end = (result: boolean) => {
      socket.destroy()
      resolve(result)
    }
    // After a stall of this process, timers fire before the responses that arrived meanwhile are read.
    socket.on('connect', () => end(true)).on('timeout', () => setImmediate(end, false))
    socket.on('error', (error: NodeJS.ErrnoException) => end(error.code === 'ECONNREFUSED'))
  })
}

/** All IPv4 addresses of a name, as mount(8) and iscsid(8) would find them. */
export async function ipv4AddressesOf(name: string): Promise<string[]> {
  return (await lookup(name, { family: 4, all: true })).map(({ address }) => address)
}
