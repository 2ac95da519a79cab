import type { z } from 'zod'
import type { SetupPort } from '../../auth/setup.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { randomSecret, sameText } from '../../core/lib/secrets.ts'
import type { HostRole } from '../../model/members/role.schema.ts'
import type { JoinRequest } from '../cluster.schema.ts'
import type { JoinCodes } from './codes.ts'
import type { HostAddress, RequestHost } from './host.client.ts'
import { type PairingRequest, PairingResponse } from './join.schema.ts'
import { newNonce, proofOf } from './proof.ts'

const HTTPS_PORT = 443
/** Enough time to read a plan. */
const VALID_MS = 15 * 60_000
const MOST = 20

const WRONG = 'The code does not match the one shown by the other host. Each code can be used for only one host.'

/** Another host that knows the same code as this one. */
export interface Partner {
  id: string
  name: string
  /** Whether this host joins the partner's cluster, or the other way round. */
  joins: 'we' | 'they'
  /** Of the host that joins. Known only on the host where the administrator has chosen it. */
  role?: HostRole | undefined
  /** The name that the administrator has chosen for it; known where `role` is. */
  newName?: string | undefined
  request<T>(path: string, response: z.ZodType<T>, timeoutMs?: number): Promise<T>
}

export interface PairingOptions {
  setup: SetupPort
  codes: JoinCodes
  request: RequestHost
  self(): { id: string; name: string; port: number; fingerprint: string }
}

/** Mutual authentication of two hosts by the code that one of them shows. */
export function createPairingService({ setup, codes, request, self }: PairingOptions) {
  const partners = new Map<string, { partner: Partner; until: number }>()

  const remember = (
    token: string,
    address: Required<HostAddress>,
    { id, name, joins, role, newName }: Omit<Partner, 'request'>,
  ): Partner => {
    const partner: Partner = {
      id,
      name,
      joins,
      role,
      newName,
      request: (path, response, timeoutMs) =>
        request(address, {
          path,
          body: () => ({ token }),
          response,
          ...(timeoutMs === undefined ? {} : { timeoutMs }),
        }),
    }
    for (const [known, { until }] of partners) if (until < Date.now() || partners.size >= MOST) partners.delete(known)
    partners.set(token, { partner, until: Date.now() + VALID_MS })
    return partner
  }

  return {
    /** Proves to a host that the user has read its code, and verifies that the host knows the code. */
    async pair({ address, code, role, hostName }: JoinRequest, intent: PairingRequest['intent']): Promise<Partner> {
      const endpoint = parseEndpoint(address)
      if ('problem' in endpoint) throw new ApiError('invalid_request', `The address is not valid: ${endpoint.problem}.`)
      const { host, port = HTTPS_PORT } = endpoint
      const { id, name, port: ownPort, fingerprint: own } = self()
      const said = { intent, nonce: newNonce(), fingerprint: own, port: ownPort, id, name }
      let theirs = ''
      const { proof, token, ...other } = await request(
        { host, port },
        {
          path: '/cluster/pairing',
          response: PairingResponse,
          body(fingerprint) {
            theirs = fingerprint
            return { ...said, proof: proofOf('sender', code, said, fingerprint) }
          },
        },
      )
      // A man in the middle would have been refused by the host, and could only hide that.
      if (!sameText(proof, proofOf('receiver', code, said, theirs))) throw new ApiError('forbidden', WRONG)
      if (other.id === id) throw new ApiError('invalid_request', 'This is the address of this host itself.')
      const joins = intent === 'add' ? 'they' : 'we'
      return remember(token, { host, port, fingerprint: theirs }, { ...other, joins, role, newName: hostName })
    },

    /** The other side of `pair`. Throws `forbidden`, `rate_limited`. */
    async accept(request: PairingRequest, address: string): Promise<PairingResponse> {
      const { id, name, fingerprint } = self()
      const { proof, ...said } = request
      const code = codes.current()?.code
      const isRight = async () => code !== undefined && sameText(proof, proofOf('sender', code, said, fingerprint))
      if (!(await setup.attempt(address, isRight)) || code === undefined) throw new ApiError('forbidden', WRONG)
      const token = randomSecret()
      const joins = said.intent === 'add' ? 'we' : 'they'
      const sender = { host: address.replace(/^::ffff:/, ''), port: said.port, fingerprint: said.fingerprint }
      remember(token, sender, { id: said.id, name: said.name, joins })
      return { proof: proofOf('receiver', code, said, fingerprint), token, id, name }
    },

    /** The host that a token belongs to. Throws `forbidden`. */
    require(token: string, joins: Partner['joins']): Partner {
      const found = partners.get(token)
      if (found === undefined || found.until < Date.now() || found.partner.joins !== joins)
        throw new ApiError('forbidden', 'The pairing session has expired. Enter the code again.')
      return found.partner
    },
  }
}
export type PairingService = ReturnType<typeof createPairingService>
