import { createCipheriv, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { expectBytes, take, u32, VERSION } from '../../../mgmt/src/vms/console/viewer/rfb.ts'

/** The one security type that every client supports (RFC 6143, 7.2.2). */
const VNC_AUTHENTICATION = 2
const REFUSAL = Buffer.from('Wrong password')

/** VNC uses only the first eight characters. */
export const newPassword = () => randomBytes(6).toString('base64url')

const reversedBits = (byte: number) => Number.parseInt([...byte.toString(2).padStart(8, '0')].reverse().join(''), 2)

/** OpenSSL 3 has no single DES by default. Triple DES with three equal keys gives the same result. */
export function responseTo(challenge: Buffer, password: string): Buffer {
  const key = Buffer.from(password).map(reversedBits)
  return createCipheriv('des-ede3', Buffer.concat([key, key, key]), null).update(challenge)
}

/** Acts as a VNC server until the viewer has proved that it knows the password. Throws if it does not. */
export async function authenticate(viewer: Duplex, password: string, signal: AbortSignal): Promise<void> {
  viewer.write(VERSION)
  const [, minor] = /^RFB 003\.(\d{3})\n$/.exec(String(await take(viewer, VERSION.length, signal))) ?? []
  if (minor === undefined) throw new Error('not a VNC client')
  // All other versions count as 3.3, in which the server chooses the security type.
  if (minor === '007' || minor === '008') {
    viewer.write(Buffer.from([1, VNC_AUTHENTICATION]))
    await expectBytes(viewer, Buffer.from([VNC_AUTHENTICATION]), signal)
  } else viewer.write(u32(VNC_AUTHENTICATION))
  const challenge = randomBytes(16)
  viewer.write(challenge)
  if (!timingSafeEqual(await take(viewer, challenge.length, signal), responseTo(challenge, password))) {
    viewer.write(Buffer.concat(minor === '008' ? [u32(1), u32(REFUSAL.length), REFUSAL] : [u32(1)]))
    throw new Error('wrong password')
  }
  viewer.write(u32(0))
}
