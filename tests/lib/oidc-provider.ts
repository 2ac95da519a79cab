import { createHash, createHmac, createSign, generateKeyPairSync, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, request, type Server } from 'node:https'
import { selfSigned } from '../../mgmt/src/system/openssl.ts'

/** An authorisation that was not exchanged yet. */
interface Granted {
  redirectUri: string
  nonce: string | null
  challenge: string | null
  claims: object
}

/** How real providers differ from the plain one. */
export interface Quirks {
  /** Replaces entries of the discovery document. */
  announces?: Record<string, unknown>
  /** Where the client has to send its secret; in the body by default. */
  secretIn?: 'body' | 'header'
  /** A request of a client that is refused uses up its code. */
  burnsCodes?: boolean
  idToken?: 'RS256' | 'HS256' | 'none' | 'encrypted'
  /** The UserInfo endpoint responds only with this status. */
  userInfoStatus?: number
}

const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')

/**
 * A small OpenID Connect provider on the loopback interface. It logs `user` in without asking, and checks what real ones
 * check: the client, its secret, the redirect address, PKCE, and that a code is used once.
 */
export class OidcProvider {
  readonly clientId = 'limiquantix'
  readonly clientSecret = 'secret of the client'
  /** Addresses to which it sends browsers back. */
  readonly redirectUris = new Set<string>()
  /** Claims of whoever logs in next. */
  user: Record<string, unknown> = {}
  /** Claims that it only tells at its endpoint for them. */
  moreClaims: Record<string, unknown> = {}
  /** How much its clock differs, in seconds. */
  clockOffset = 0
  quirks: Quirks = {}
  readonly #codes = new Map<string, Granted>()
  readonly #subjects = new Map<string, string>()
  readonly #keys = generateKeyPairSync('rsa', { modulusLength: 2048 })
  readonly #server: Server
  readonly #host: string
  /** Its certificate. */
  readonly ca: string

  private constructor(server: Server, ca: string, host: string) {
    this.#host = host
    this.#server = server
    this.ca = ca
    server.on('request', (incoming, response) => void this.#respond(incoming, response))
  }

  /** `address` is where the service reaches this loopback interface, when that runs on another host. */
  static async start(address?: string): Promise<OidcProvider> {
    const addresses = ['127.0.0.1', address ?? []].flat()
    const pem = await selfSigned({ commonName: 'localhost', dnsNames: ['localhost'], addresses })
    const [key = '', cert = ''] = pem.split(/(?=-----BEGIN CERTIFICATE)/)
    const server = createServer({ key, cert })
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    return new OidcProvider(server, cert, address ?? 'localhost')
  }

  get issuer(): string {
    const address = this.#server.address()
    return `https://${this.#host}:${typeof address === 'object' ? address?.port : 0}/realms/test`
  }

  /** Opens a login page as a browser does. Returns the address that the browser is sent to, or what the page says. */
  async visit(url: string): Promise<{ location?: string; text: string }> {
    const sent = request(url, { ca: this.ca, hostname: '127.0.0.1' })
    sent.end()
    const [response]: [IncomingMessage] = (await once(sent, 'response')) as [IncomingMessage]
    let text = ''
    for await (const chunk of response) text += chunk
    const { location } = response.headers
    return { text, ...(location !== undefined && { location }) }
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections()
    this.#server.close()
    await once(this.#server, 'close')
  }

  #authorize(query: URLSearchParams): { location: string } | { page: string } {
    const redirectUri = query.get('redirect_uri') ?? ''
    if (query.get('client_id') !== this.clientId) return { page: 'unknown client' }
    if (!this.redirectUris.has(redirectUri)) return { page: `invalid redirect_uri: ${redirectUri}` }
    const code = randomUUID()
    const challenge = query.get('code_challenge_method') === 'S256' ? query.get('code_challenge') : null
    this.#codes.set(code, { redirectUri, nonce: query.get('nonce'), challenge, claims: this.user })
    const back = new URL(redirectUri)
    back.search = String(new URLSearchParams({ code, state: query.get('state') ?? '', iss: this.issuer }))
    return { location: back.href }
  }

  #idToken(claims: object): string {
    const now = Math.floor(Date.now() / 1000) + this.clockOffset
    const payload = { iss: this.issuer, aud: this.clientId, iat: now, exp: now + 300, ...claims }
    const { idToken: alg = 'RS256' } = this.quirks
    if (alg === 'encrypted') return `${encode({ alg: 'RSA-OAEP-256', enc: 'A256GCM' })}.a2V5.aXY.dGV4dA.dGFn`
    const text = `${encode({ alg, kid: 'first', typ: 'JWT' })}.${encode(payload)}`
    if (alg === 'none') return `${text}.`
    if (alg === 'HS256') return `${text}.${createHmac('sha256', this.clientSecret).update(text).digest('base64url')}`
    return `${text}.${createSign('RSA-SHA256').update(text).sign(this.#keys.privateKey, 'base64url')}`
  }

  #isClient(form: URLSearchParams, authorization = ''): boolean {
    const inHeader = atob(authorization.replace(/^Basic /, ''))
      .split(':')
      .map(part => decodeURIComponent(part.replaceAll('+', ' ')))
    const [id, secret] =
      this.quirks.secretIn === 'header' ? inHeader : [form.get('client_id'), form.get('client_secret')]
    return id === this.clientId && secret === this.clientSecret
  }

  #exchange(form: URLSearchParams, authorization: string | undefined): [status: number, body: object] {
    if (!this.#isClient(form, authorization)) {
      if (this.quirks.burnsCodes) this.#codes.delete(form.get('code') ?? '')
      return [401, { error: 'invalid_client', error_description: 'Invalid client credentials' }]
    }
    const granted = this.#codes.get(form.get('code') ?? '')
    this.#codes.delete(form.get('code') ?? '')
    const challenge = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url')
    if (granted?.redirectUri !== form.get('redirect_uri') || granted?.challenge !== challenge)
      return [400, { error: 'invalid_grant', error_description: 'Code not valid' }]
    const token = randomUUID()
    this.#subjects.set(token, String(this.user.sub))
    const id_token = this.#idToken({ ...granted.claims, nonce: granted.nonce })
    return [200, { access_token: token, token_type: 'Bearer', expires_in: 60, id_token }]
  }

  async #respond(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(incoming.url ?? '/', this.issuer)
    let body = ''
    for await (const chunk of incoming) body += chunk
    const json = (status: number, value: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value))
    const base = new URL(this.issuer).pathname
    switch (pathname) {
      case `${base}/.well-known/openid-configuration`:
        return void json(200, {
          issuer: this.issuer,
          authorization_endpoint: `${this.issuer}/authorize`,
          token_endpoint: `${this.issuer}/token`,
          userinfo_endpoint: `${this.issuer}/userinfo`,
          jwks_uri: `${this.issuer}/keys`,
          response_types_supported: ['code'],
          id_token_signing_alg_values_supported: ['RS256'],
          authorization_response_iss_parameter_supported: true,
          ...this.quirks.announces,
        })
      case `${base}/keys`:
        return void json(200, {
          keys: [{ ...this.#keys.publicKey.export({ format: 'jwk' }), kid: 'first', alg: 'RS256', use: 'sig' }],
        })
      case `${base}/authorize`: {
        const next = this.#authorize(searchParams)
        if ('location' in next) return void response.writeHead(302, next).end()
        return void response.writeHead(400, { 'content-type': 'text/plain' }).end(next.page)
      }
      case `${base}/token`: {
        const { authorization } = incoming.headers
        const [status, value] = this.#exchange(new URLSearchParams(body), authorization)
        // As RFC 6749 demands of a response to a client that has used the header.
        if (status === 401 && authorization !== undefined) response.setHeader('www-authenticate', 'Basic realm="test"')
        return void json(status, value)
      }
      case `${base}/userinfo`: {
        const { userInfoStatus } = this.quirks
        if (userInfoStatus === 401) response.setHeader('www-authenticate', 'Bearer error="invalid_token"')
        if (userInfoStatus !== undefined) return void response.writeHead(userInfoStatus).end()
        const sub = this.#subjects.get(incoming.headers.authorization?.replace(/^Bearer /i, '') ?? '')
        return void (sub === undefined ? json(401, {}) : json(200, { sub, ...this.moreClaims }))
      }
      default:
        return void response.writeHead(404, { 'content-type': 'text/html' }).end('<p>Not here</p>')
    }
  }
}
