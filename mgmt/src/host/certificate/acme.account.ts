import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { AcmeRefusal, type AcmeSession, parseResponse } from './acme.session.ts'
import type { AcmeResponse } from './acme.transport.ts'
import { type AccountKey, externalBinding } from './jws.ts'

const CREATED = 201
const Account = z.looseObject({ status: z.string(), contact: z.array(z.string()).nullish() })

export interface AccountRequest {
  contact: string | null
  external: { kid: string; hmacKey: string } | null
}

function locationOf({ headers: { location } }: AcmeResponse): string {
  if (location === undefined)
    throw new ApiError('unavailable', 'The ACME server created an account but returned no account URL.')
  return location
}

/** Uses the account of this key, and creates it if necessary. Further requests are signed for it. */
export async function useAccount(session: AcmeSession, key: AccountKey, request: AccountRequest): Promise<void> {
  const { newAccount: url } = session.directory
  const contact = request.contact === null ? [] : [`mailto:${request.contact}`]
  const mail = contact.length === 0 ? {} : { contact }
  const register = async () => {
    const binding =
      request.external === null ? {} : { externalAccountBinding: externalBinding(request.external, key.jwk, url) }
    try {
      return await session.post(url, { termsOfServiceAgreed: true, ...mail, ...binding })
    } catch (error) {
      const isWanted = error instanceof AcmeRefusal && error.problem === 'externalAccountRequired'
      if (!isWanted || request.external !== null) throw error
      const text = 'The CA requires external account binding. Enter the EAB key ID and the HMAC key that it gave you.'
      throw new ApiError('unavailable', text, { cause: error })
    }
  }
  // Some servers require the data of a new account even to look one up. Registering finds it too (RFC 8555, 7.3), but
  // may consume an external account's key, so it is the second attempt.
  const response = await session.post(url, { onlyReturnExisting: true, ...mail }).catch(async error => {
    if (!(error instanceof AcmeRefusal)) throw error
    return await register()
  })
  const at = locationOf(response)
  session.useAccount(at)
  if (response.status === CREATED) return
  const account = parseResponse(url, response, Account)
  if (JSON.stringify(account.contact ?? []) !== JSON.stringify(contact)) await session.post(at, { contact })
}
