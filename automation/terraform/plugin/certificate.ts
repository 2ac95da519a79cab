import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto'

const TAG = { integer: 2, bits: 3, octets: 4, oid: 6, text: 0x0c, time: 0x17, sequence: 0x30, set: 0x31 }
const CONTEXT = { version: 0xa0, extensions: 0xa3, dnsName: 0x82 }
const DAY_MS = 86_400_000

function der(tag: number, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  const size = body.length
  const length = size < 0x80 ? [size] : size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff]
  return Buffer.concat([Buffer.of(tag, ...length), body])
}

const sequence = (...parts: Buffer[]) => der(TAG.sequence, ...parts)
const oid = (hex: string) => der(TAG.oid, Buffer.from(hex, 'hex'))
const inDays = (days: number) =>
  der(TAG.time, Buffer.from(new Date(Date.now() + days * DAY_MS).toISOString().replace(/^..|[-:T]|\.\d+/g, '')))

/** A self-signed certificate for `localhost`. Node cannot issue one, and a workstation may have no openssl. */
export function localCertificate(): { certificate: X509Certificate; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const [commonName, alternativeName] = [oid('550403'), oid('551d11')]
  const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'))
  const host = Buffer.from('localhost')
  const name = sequence(der(TAG.set, sequence(commonName, der(TAG.text, host))))
  const signed = sequence(
    der(CONTEXT.version, der(TAG.integer, Buffer.of(2))),
    der(TAG.integer, Buffer.of(1)),
    ecdsaWithSha256,
    name,
    sequence(inDays(-1), inDays(30)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(CONTEXT.extensions, sequence(sequence(alternativeName, der(TAG.octets, sequence(der(CONTEXT.dnsName, host)))))),
  )
  const signature = der(TAG.bits, Buffer.of(0), sign('sha256', signed, privateKey))
  return {
    certificate: new X509Certificate(sequence(signed, ecdsaWithSha256, signature)),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  }
}
