import { createReadStream } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { createPace } from '../../../mgmt/src/core/lib/pace.ts'
import { diskDescriptor } from '../../../mgmt/src/testing/vmware.ts'
import { isActive, type State } from './state.ts'
import { encodeVmdkStream } from './vmdk-stream.ts'

const READ = { highWaterMark: 2 ** 20 }
/** Enough for a client to have begun. */
const BYTES_BEFORE_BREAK = 1536

async function transfer(
  { faults }: State,
  response: ServerResponse,
  data: Iterable<Buffer> | AsyncIterable<Buffer>,
  isAllowed = () => true,
) {
  async function* withFaults() {
    let sent = 0
    const pace = createPace(() => faults.bytesPerSecond, AbortSignal.any([]))
    for await (const chunk of data) {
      sent += chunk.length
      await pace(chunk.length)
      if (!isAllowed()) throw new Error('the lease has ended')
      if (sent > BYTES_BEFORE_BREAK && faults.brokenTransfers > 0) {
        faults.brokenTransfers -= 1
        await new Promise(resolve => response.write(chunk.subarray(0, chunk.length / 2), resolve))
        throw new Error('the transfer breaks off')
      }
      yield chunk
    }
  }
  // A failure closes the connection, which is what the client is to see.
  await pipeline(withFaults, response).catch(() => {})
}

/** `/nfc/LEASE/disk-0.vmdk` */
export async function serveExport(
  state: State,
  { url = '' }: IncomingMessage,
  response: ServerResponse,
): Promise<unknown> {
  const [, id = '', unit] = /^\/nfc\/(.+)\/disk-(\d+)\.vmdk$/.exec(url) ?? []
  const lease = state.leases.get(id)
  const disk = lease?.disks[Number(unit)]
  if (!lease || !disk || !isActive(lease)) return response.writeHead(404).end()
  const stream = disk.streamFile
    ? createReadStream(disk.streamFile, READ)
    : encodeVmdkStream(disk.sizeBytes, disk.grains())
  return await transfer(state, response, stream, () => isActive(lease))
}

/** `/folder/VM/disk0.vmdk`, and its extent, whose name only the descriptor tells. */
export async function serveFile(
  state: State,
  { url = '', headers }: IncomingMessage,
  response: ServerResponse,
  server: 'source' | 'esxi',
): Promise<unknown> {
  const { faults, tickets, sessions } = state
  const { cookie = '', range = '' } = headers
  const isAuthenticated =
    server === 'esxi' ? tickets.get(cookie) === url && tickets.delete(cookie) : sessions.has(cookie)
  if (!isAuthenticated) return response.writeHead(401).end()
  if (faults.deniedPrivileges.some(id => id.startsWith('Datastore.'))) return response.writeHead(403).end()

  const { pathname, searchParams } = new URL(url, 'https://peer')
  const [, name, kind, unit] = /^\/folder\/(.+)\/(disk|data)(\d+)\.vmdk$/.exec(decodeURIComponent(pathname)) ?? []
  const vm = [...state.vms.values()].find(each => each.name === name)
  const [base = vm?.disks] = vm?.snapshots.values() ?? []
  const disk = base?.[Number(unit)]
  const datacenter = state.esxi && server === 'source' ? 'DC0' : 'ha-datacenter'
  if (!vm || !disk || searchParams.get('dcPath') !== datacenter) return response.writeHead(404).end()
  if (kind === 'disk')
    return response.end(diskDescriptor('vmfs', 'fffffffe', [`RW ${disk.sizeBytes / 512} VMFS "data${unit}.vmdk"`]))
  if ((vm.power === 'on' && vm.snapshots.size === 0) || vm.isLocked) return response.writeHead(500).end()

  const [start, end] = range.match(/\d+/g)?.map(Number) ?? []
  if (start === undefined || end === undefined || faults.ignoresRanges)
    return await transfer(state, response, createReadStream(disk.file))
  if (end >= disk.sizeBytes) return response.writeHead(416).end()
  response.writeHead(206, {
    'content-range': `bytes ${start}-${end}/${disk.sizeBytes}`,
    'content-length': end - start + 1,
  })
  return await transfer(state, response, createReadStream(disk.file, { ...READ, start, end }))
}
