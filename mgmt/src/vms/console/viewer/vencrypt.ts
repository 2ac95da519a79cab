import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls'
import { expectBytes, take, u32, VERSION } from './rfb.ts'

const VENCRYPT = 19
/** VeNCrypt with user name and password over TLS: anonymous, or with the certificate of the host. */
const TLS_PLAIN = 259
const X509_PLAIN = 262
/** Longer than any that this service issues. */
const MAX_LOGIN = 256

/** For a host whose certificate viewers would not trust. */
const anonymous = (): SecureContext =>
  createSecureContext({
    // OpenSSL rejects anonymous ciphers above this level, whatever their strength.
    ciphers: 'ADH-AES256-GCM-SHA384:@SECLEVEL=0',
    dhparam: 'auto',
    maxVersion: 'TLSv1.2',
  })

/**
 * Acts as a VNC server until the viewer has logged in through TLS. `identity` is that of the host, if it is trusted.
 */
export async function readLogin(
  socket: Socket,
  signal: AbortSignal,
  identity?: SecureContext,
): Promise<{ secured: Duplex; username: string; password: string }> {
  socket.write(VERSION)
  await expectBytes(socket, Buffer.from(VERSION), signal)
  socket.write(Buffer.from([1, VENCRYPT]))
  await expectBytes(socket, Buffer.from([VENCRYPT]), signal)
  const version = Buffer.from([0, 2])
  socket.write(version)
  await expectBytes(socket, version, signal)
  const type = u32(identity === undefined ? TLS_PLAIN : X509_PLAIN)
  socket.write(Buffer.concat([Buffer.from([0, 1]), type]))
  await expectBytes(socket, type, signal)
  socket.write(Buffer.from([1]))
  const secured = new TLSSocket(socket, { isServer: true, secureContext: identity ?? anonymous() })
  secured.on('error', () => socket.destroy())
  const lengths = await take(secured, 8, signal)
  const [nameLength, passwordLength] = [lengths.readUInt32BE(0), lengths.readUInt32BE(4)]
  if (nameLength === 0 || passwordLength === 0 || nameLength + passwordLength > MAX_LOGIN) throw new Error('no login')
  const login = (await take(secured, nameLength + passwordLength, signal)).toString('utf8')
  return { secured, username: login.slice(0, nameLength), password: login.slice(nameLength) }
}

/** Tells the viewer that it may continue, or why not. */
export function sendResult(secured: Duplex, refusal?: string): void {
  if (refusal === undefined) return void secured.write(u32(0))
  const reason = Buffer.from(refusal)
  secured.end(Buffer.concat([u32(1), u32(reason.length), reason])).once('finish', () => secured.destroy())
}
