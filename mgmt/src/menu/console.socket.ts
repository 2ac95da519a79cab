import { once } from 'node:events'
import { chmod, mkdir, rm } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { z } from 'zod'
import { Id } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { BundleContent } from './console.ports.ts'
import {
  ConsoleConfirm,
  ConsoleInstall,
  ConsoleKeyboard,
  ConsoleNetwork,
  ConsoleNote,
  HEAD_BYTES,
  PasswordReset,
} from './console.schema.ts'
import type { ConsoleService } from './console.service.ts'

const MAX_BODY = 16 * 1024

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  let text = ''
  for await (const chunk of request.setEncoding('utf8')) {
    text += String(chunk)
    if (text.length > MAX_BODY) throw new ApiError('invalid_request', 'The message is too large.')
  }
  try {
    return JSON.parse(text)
  } catch {
    throw new ApiError('invalid_request', 'This is not JSON.')
  }
}

async function bytesOf(request: IncomingMessage, most: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of request) {
    size += chunk.length
    if (size > most) throw new ApiError('invalid_request', 'The message is too large.')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** The requested operation: method and path, with ids replaced by `:id`. */
function parseTarget({ method, url = '' }: IncomingMessage): { what: string; id: string } {
  const [, collection = '', ...rest] = url.split('/')
  // Collections whose second path segment is an id.
  const isNamed = ['changes', 'tasks', 'support-bundles'].includes(collection) && rest.length > 0
  const [id = '', ...more] = rest
  const path = isNamed ? [collection, ':id', ...more] : [collection, ...rest]
  return { what: `${method} ${path.join('/')}`, id }
}

/** Handles a request; a stream is sent as it is. */
async function handle(service: ConsoleService, request: IncomingMessage): Promise<unknown> {
  const { what, id } = parseTarget(request)
  switch (what) {
    case 'GET status':
      return await service.status()
    case 'GET network':
      return await service.network()
    case 'GET changes/:id':
      return service.change(id)
    case 'POST changes/:id/confirm':
      return await service.confirm(id, performance.now())
    case 'POST changes/:id/revert':
      return await service.revert(id)
    case 'POST password': {
      const { password, revokeTokens } = PasswordReset.parse(await bodyOf(request))
      return (await service.resetPassword(password, revokeTokens)) ?? {}
    }
    case 'POST note':
      return (await service.note(ConsoleNote.parse(await bodyOf(request)).action)) ?? {}
    case 'POST network':
      return await service.changeNetwork(ConsoleNetwork.parse(await bodyOf(request)).config)
    case 'POST firewall/open':
      return (await service.openFirewall()) ?? {}
    case 'POST cluster/continue-alone':
      return await service.continueAlone(ConsoleConfirm.parse(await bodyOf(request)).confirmName)
    case 'GET keyboard':
      return await service.keyboard()
    case 'POST keyboard':
      return await service.setKeyboard(ConsoleKeyboard.parse(await bodyOf(request)))
    case 'GET tasks/:id':
      return service.task(Id.parse(id))
    case 'POST support-bundles':
      return await service.makeBundle()
    case 'POST support-bundles/:id/written':
      return (await service.removeBundle(Id.parse(id))) ?? {}
    case 'POST self-test':
      return await service.selfTest()
    case 'GET self-test/report':
      return await service.selfTestReport()
    case 'GET update':
      return await service.update()
    case 'POST update/head':
      return await service.inspectUpdate(await bytesOf(request, HEAD_BYTES))
    case 'POST update/bundle':
      return await service.receiveUpdate(request)
    case 'POST update/discard':
      return (await service.discardUpdate()) ?? {}
    case 'POST update/install':
      return await service.installUpdate(ConsoleInstall.parse(await bodyOf(request)).allowOlder)
    default:
      throw new ApiError('not_found', 'Unknown console action.')
  }
}

/** Sends an archive. */
async function sendBundle({ content, sizeBytes, name }: BundleContent, reply: ServerResponse): Promise<void> {
  reply.writeHead(200, {
    'content-type': 'application/gzip',
    'content-length': sizeBytes,
    connection: 'close',
    'content-disposition': `attachment; filename="${name}"`,
  })
  await pipeline(content, reply)
}

/** Status code and message of an error. Submitted values are not repeated. */
function failure(error: unknown): { status: number; message: string } {
  if (error instanceof z.ZodError) return { status: 400, message: error.issues[0]?.message ?? 'not allowed' }
  if (error instanceof ApiError) return { status: 409, message: error.message }
  return { status: 500, message: 'The operation failed. See the logs of the service.' }
}

/**
 * Listens on a socket that only root can open. Its mode is set by the process's umask, so there is no moment at which
 * others could connect. Resolves with a function that closes it.
 */
export async function listenForConsole(
  path: string,
  service: ConsoleService,
  warn: (error: unknown) => void,
): Promise<() => Promise<void>> {
  const server = createServer((request, reply) => {
    const send = (status: number, body: unknown) => {
      // A client that still sends an update can read why it was refused, so it has to close the connection.
      const connection = request.complete || request.method === 'GET' ? 'close' : 'keep-alive'
      reply.writeHead(status, { 'content-type': 'application/json', connection }).end(JSON.stringify(body))
    }
    const { what, id } = parseTarget(request)
    const response =
      what === 'GET support-bundles/:id/content'
        ? (async () => sendBundle(await service.openBundle(Id.parse(id)), reply))()
        : handle(service, request).then(body => send(200, body))
    response.catch(error => {
      const { status, message } = failure(error)
      if (status === 500) warn(error)
      if (reply.headersSent) reply.destroy()
      else send(status, { message })
    })
  })
  // USB drives can be slow; idle clients are disconnected by the readers (system/idle-timeout.ts).
  server.requestTimeout = 0
  await mkdir(dirname(path), { recursive: true })
  await rm(path, { force: true })
  const mask = process.umask(0o177)
  try {
    server.listen(path)
    await once(server, 'listening')
  } finally {
    process.umask(mask)
  }
  await chmod(path, 0o600)
  return async () => {
    server.closeAllConnections()
    await new Promise(done => server.close(done))
  }
}
