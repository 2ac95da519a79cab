import { randomInt } from 'node:crypto'
import { createServer, type ListenOptions, type Server } from 'node:net'

/** Below the kernel's ephemeral ports, which any outgoing connection may take before a test's server listens. */
const [FIRST, END] = [12_000, 32_000]
const ATTEMPTS = 100

const listen = (options: ListenOptions) =>
  new Promise<Server | undefined>(resolve => {
    const server = createServer()
    server.once('error', () => resolve(undefined)).listen(options, () => resolve(server))
  })

/** An unused port, which no other test gets while this process runs. */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const port = randomInt(FIRST, END)
    // An abstract socket is a lock that the kernel releases with the process.
    const reservation = await listen({ path: `\0limiquantix-test-port-${port}` })
    if (reservation === undefined) continue
    reservation.unref()
    const probe = await listen({ host: '127.0.0.1', port })
    if (probe === undefined) continue
    await new Promise(resolve => probe.close(resolve))
    return port
  }
  throw new Error(`no free port was found between ${FIRST} and ${END}`)
}

export const freePorts = (count: number): Promise<number[]> => Promise.all(Array.from({ length: count }, freePort))

/** The ports between members, for a host that shares this computer with others. */
export async function freeClusterPorts() {
  return { api: await freePort(), store: await freePort(), storePeers: await freePort(), gossip: await freePort() }
}
export type ClusterPorts = Awaited<ReturnType<typeof freeClusterPorts>>
