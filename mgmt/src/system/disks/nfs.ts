import { lookup } from 'node:dns/promises'
import { connect } from 'node:net'
import { explainConnection } from '../network/connection-error.ts'
import { runOutside } from '../systemd/run-outside.ts'

const PORT = 2049
const CONNECT_MS = 5_000
const CHECK_MS = 45_000

/** 6 for a server that has only IPv6 addresses. A name that is not found is reported when it is used. */
export async function familyOf(server: string): Promise<4 | 6> {
  const addresses = await lookup(server, { all: true }).catch(() => [])
  return addresses.length > 0 && addresses.every(({ family }) => family === 6) ? 6 : 4
}

/** Resolves when `server` accepts connections for NFS, so that an unreachable server is not tried for minutes. */
async function reach(server: string, port: number, signal: AbortSignal): Promise<void> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(CONNECT_MS)])
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const socket = connect({ host: server, port })
  const onAbort = () => reject(new Error(`${server} port ${port}: timed out`))
  deadline.addEventListener('abort', onAbort, { once: true })
  socket.on('connect', resolve)
  socket.on('error', error => reject(explainConnection(error, { server, port })))
  try {
    await promise
  } finally {
    deadline.removeEventListener('abort', onAbort)
    socket.destroy()
  }
}

/**
 * Writes a file to an export as this service and as a VM would, and deletes it. Rejects with the reason when that
 * fails. Returns the lines of the files that mark pools there, as `<path>:<line>`.
 */
export async function tryExport(
  { server, port = PORT, device }: { server: string; port?: number | undefined; device: string },
  options: readonly string[],
  signal: AbortSignal,
): Promise<string> {
  await reach(server, port, signal)
  const { stdout } = await runOutside('/usr/lib/limiquantix/nfs-check', [device, options.join(',')], {
    capabilities: ['CAP_SYS_ADMIN', 'CAP_NET_BIND_SERVICE', 'CAP_CHOWN', 'CAP_SETUID', 'CAP_SETGID'],
    network: true,
    timeoutMs: CHECK_MS,
    signal,
  })
  return stdout
}
