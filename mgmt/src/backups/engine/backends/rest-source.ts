import { createServer, type IncomingMessage } from 'node:http'
import { basename } from 'node:path'
import { listenOn } from '../../../system/libvirt/unix-sockets.ts'
import { packName } from '../repository/repository.ts'
import type { Backend } from './backend.ts'

const LISTING = { 'content-type': 'application/vnd.x.restic.rest.v2' }

async function respond(backend: Backend, { method, url = '', headers }: IncomingMessage) {
  const [path, folder, id] = /^\/(?:config|(data|index|keys|snapshots)\/([0-9a-f]{64})?)$/.exec(url) ?? []
  if (path === undefined || (method !== 'GET' && method !== 'HEAD')) return { status: 403 }
  if (folder !== undefined && id === undefined) {
    const files = await Array.fromAsync(backend.list(folder), file => ({
      name: basename(file.name),
      size: file.sizeBytes,
    }))
    return { status: 200, headers: LISTING, body: Buffer.from(JSON.stringify(files)) }
  }
  const [, first = 0, last] = /^bytes=(\d+)-(\d+)$/.exec(headers.range ?? '')?.map(Number) ?? []
  const range = last === undefined ? undefined : { offset: first, length: last + 1 - first }
  const body = await backend.get(folder === 'data' && id ? packName(id) : path.slice(1), range)
  return body === undefined ? { status: 404 } : { status: range ? 206 : 200, body }
}

/**
 * Lets restic read a repository through its REST protocol, on a Unix socket. restic has one set of S3 keys and CAs for
 * both sides of a copy, and cannot read earlier versions.
 */
export async function serveToRestic(backend: Backend, socket: string) {
  const failures: unknown[] = []
  const http = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    respond(backend, request).then(
      ({ status, headers, body }) =>
        response.writeHead(status, { ...headers, 'content-length': body?.length ?? 0 }).end(body),
      error => {
        failures.push(error)
        // The backend has retried already, and after this status restic does not.
        response.writeHead(403).end()
      },
    )
  })
  const { close } = await listenOn(socket, connection => http.emit('connection', connection))
  return { address: `rest:http+unix://${socket}:/`, failures, [Symbol.dispose]: close }
}
