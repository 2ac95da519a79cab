import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import type { NfsExport } from '../../system/three-hosts.ts'
import { SHARED } from './container.ts'

/** The test, as hosts reach it. */
const HERE = '10.0.2.2'

/** What the stand-in for `mount.nfs` binds, and a port that accepts connections. */
export async function startNfs(): Promise<NfsExport> {
  const server = createServer(socket => socket.on('error', () => {}).end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const directory = join(SHARED, 'exports', String(port))
  mkdirSync(directory, { recursive: true })
  // Hosts recognise a mounted export by this name.
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16g,mode=755', `${HERE}:/vms`, directory])
  return { source: { type: 'nfs', server: `${HERE}:${port}`, path: '/vms' }, stop: async () => void server.close() }
}
