import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { AcmeResponse, Transport } from './acme.transport.ts'
import type { AccountKey } from './jws.ts'

const Url = z.url({ protocol: /^https$/ })

export const Directory = z.looseObject({
  newNonce: Url,
  newAccount: Url,
  newOrder: Url,
})
export type Directory = z.infer<typeof Directory>

/** RFC 7807, the error format of ACME servers. */
export const Problem = z.looseObject({ type: z.string().default('about:blank'), detail: z.string().default('') })
export type Problem = z.infer<typeof Problem>

/** Error texts of the server are stored and shown up to this length. */
const MAX_TEXT = 1500

/** An error response of the ACME server. */
export class AcmeRefusal extends ApiError {
  readonly problem: string

  constructor(text: string, { type, detail }: Problem) {
    const problem = type.replace(/^urn:ietf:params:acme:error:/, '')
    const reason = detail === '' ? 'no reason given' : detail
    super('unavailable', `${text}: ${reason} (${problem})`.slice(0, MAX_TEXT))
    this.problem = problem
  }
}

/** Attempts of a request that is rejected because of an old nonce. */
const NONCE_ATTEMPTS = 8

export interface AcmeSession {
  readonly directory: Directory
  /** Signs further requests for this account. */
  useAccount(url: string): void
  /** Sends a signed request. Rejects with `AcmeRefusal` unless the status is 2xx. */
  post(url: string, payload: object | ''): Promise<AcmeResponse>
  /** The same, with a validated response. */
  request<T>(url: string, payload: object | '', schema: z.ZodType<T>): Promise<T>
}

/** Parses and validates JSON from the server. Rejects with a readable message. */
export function parseResponse<T>(url: string, { text }: AcmeResponse, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(text))
  } catch (error) {
    const text = `${url} does not respond like an ACME server (RFC 8555). Check the directory URL.`
    throw new ApiError('unavailable', text, { cause: error })
  }
}

function refusalOf({ status, text }: AcmeResponse): AcmeRefusal {
  let problem: Problem = { type: `HTTP ${status}`, detail: '' }
  try {
    problem = Problem.parse(JSON.parse(text))
  } catch {
    // The response is not from the CA itself, so only the status is known.
  }
  return new AcmeRefusal('The CA refused', problem)
}

/** Opens a session with the ACME server of a directory, for an account key. */
export async function openSession(url: string, key: AccountKey, send: Transport): Promise<AcmeSession> {
  const response = await send('GET', url)
  if (response.status !== 200) {
    const text = `The CA responded with status ${response.status} at ${url}. Check the directory URL.`
    throw new ApiError('unavailable', text)
  }
  const directory = parseResponse(url, response, Directory)
  let account: string | undefined
  let nonce: string | undefined

  const keepNonce = ({ headers }: AcmeResponse) => {
    const fresh = headers['replay-nonce']
    nonce = typeof fresh === 'string' ? fresh : undefined
  }
  const post = async (to: string, payload: object | ''): Promise<AcmeResponse> => {
    for (let attempts = 1; ; attempts += 1) {
      if (nonce === undefined) keepNonce(await send('HEAD', directory.newNonce))
      const who = account === undefined ? { jwk: key.jwk } : { kid: account }
      const response = await send('POST', to, key.sign({ ...who, nonce, url: to }, payload))
      keepNonce(response)
      if (response.status >= 200 && response.status < 300) return response
      const refusal = refusalOf(response)
      if (refusal.problem !== 'badNonce' || attempts === NONCE_ATTEMPTS) throw refusal
    }
  }
  return {
    directory,
    useAccount(url) {
      account = url
    },
    post,
    request: async (to, payload, schema) => parseResponse(to, await post(to, payload), schema),
  }
}
