import {
  createHash,
  createHmac,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
} from 'node:crypto'

/** Signed requests of RFC 8555: JSON Web Signatures with ECDSA on P-256. */

const encode = (value: object | ''): string =>
  value === '' ? '' : Buffer.from(JSON.stringify(value)).toString('base64url')

export interface AccountKey {
  /** The public key; RFC 7638 requires this order of its members. */
  jwk: { crv: string; kty: string; x: string; y: string }
  /** The expected content of the challenge URL. */
  keyAuthorization(token: string): string
  /** A signed request body; `payload` '' reads a resource (POST-as-GET). */
  sign(header: object, payload: object | ''): string
}

/** A new key in PEM (PKCS #8). */
export function newAccountKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  return String(privateKey.export({ type: 'pkcs8', format: 'pem' }))
}

function publicJwk(key: KeyObject): AccountKey['jwk'] {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: 'jwk' })
  if (crv !== 'P-256' || kty !== 'EC' || x === undefined || y === undefined) throw new Error('not a P-256 key')
  return { crv, kty, x, y }
}

export function accountKey(pem: string): AccountKey {
  const key = createPrivateKey(pem)
  const jwk = publicJwk(key)
  const thumbprint = createHash('sha256').update(JSON.stringify(jwk)).digest('base64url')
  return {
    jwk,
    keyAuthorization: token => `${token}.${thumbprint}`,
    sign(header, payload) {
      const [head, body] = [encode({ alg: 'ES256', ...header }), encode(payload)]
      const signature = sign('sha256', Buffer.from(`${head}.${body}`), { key, dsaEncoding: 'ieee-p1363' })
      return JSON.stringify({ protected: head, payload: body, signature: signature.toString('base64url') })
    },
  }
}

/** External account binding (RFC 8555, 7.3.4), signed with the key from the CA. */
export function externalBinding(account: { kid: string; hmacKey: string }, jwk: object, url: string): object {
  const [head, body] = [encode({ alg: 'HS256', kid: account.kid, url }), encode(jwk)]
  const secret = Buffer.from(account.hmacKey, 'base64url')
  const signature = createHmac('sha256', secret).update(`${head}.${body}`).digest('base64url')
  return { protected: head, payload: body, signature }
}
