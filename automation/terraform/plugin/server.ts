import { createSecureServer, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { localCertificate } from './certificate.ts'
import { type Call, decodeCall, encodeResult } from './messages.ts'

export type Handlers = Record<string, (call: Call) => object | Promise<object>>

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' }
const STATUS = { ok: 0, unknownMethod: 12 }
/** A flag for compression, and the length. */
const FRAME_BYTES = 5

async function respond(stream: ServerHttp2Stream, method: string, handler: Handlers[string] | undefined) {
  if (!handler) return stream.respond({ ...HEADERS, 'grpc-status': STATUS.unknownMethod }, { endStream: true })
  const call = decodeCall(method, (await buffer(stream)).subarray(FRAME_BYTES))
  const body = encodeResult(method, await handler(call))
  const frame = Buffer.alloc(FRAME_BYTES)
  frame.writeUInt32BE(body.length, 1)
  stream.respond(HEADERS, { waitForTrailers: true })
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': STATUS.ok }))
  stream.end(Buffer.concat([frame, body]))
}

/** Serves unary gRPC calls to the program that started this one, which proves itself with the certificate `ca`. */
export function servePlugin(handlers: Handlers, ca: string): void {
  const { certificate, key } = localCertificate()
  const all: Handlers = { ...handlers, Shutdown: () => ({}) }
  const server = createSecureServer({ cert: String(certificate), key, ca, requestCert: true, rejectUnauthorized: true })
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const method = headers[':path']?.split('/').at(-1) ?? ''
    stream.on('error', error => console.error(`${method}: ${error.message}`))
    if (method === 'Shutdown') stream.once('close', () => process.exit(0))
    respond(stream, method, all[method]).catch(error => stream.destroy(error))
  })
  // Ctrl-C and the cancellation of a CI job reach the whole process group. The caller decides, with StopProvider.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {})
  // A caller that was killed sends no Shutdown, and may not even have connected.
  const parent = process.ppid
  setInterval(() => process.ppid === parent || process.exit(0), 1_000)
  server.listen(0, '127.0.0.1', () => {
    const { port } = server.address() as AddressInfo
    console.log(`1|6|tcp|127.0.0.1:${port}|grpc|${certificate.raw.toString('base64').replace(/=+$/, '')}`)
  })
}
