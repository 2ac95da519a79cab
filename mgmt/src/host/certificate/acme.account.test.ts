import { expect, it } from 'vitest'
import { type AccountRequest, useAccount } from './acme.account.ts'
import { AcmeRefusal, type AcmeSession } from './acme.session.ts'
import { accountKey, newAccountKey } from './jws.ts'

const AT = 'https://ca.example.org/account/1'
const external = { kid: 'kid-7', hmacKey: Buffer.from('a secret that both sides know').toString('base64url') }
const refuse = (type: string) => {
  throw new AcmeRefusal('refused', { type: `urn:ietf:params:acme:error:${type}`, detail: '' })
}

/** A CA that requires these fields in every request for an account, and the requests that it received. */
function authority(wants: readonly string[], problem: string, known: { contact?: string[] } | undefined) {
  const asked: object[] = []
  const session: Pick<AcmeSession, 'directory' | 'post' | 'useAccount'> = {
    directory: { newNonce: AT, newAccount: 'https://ca.example.org/new', newOrder: AT },
    useAccount: url => expect(url).toBe(AT),
    async post(_url, payload) {
      const fields = payload === '' ? {} : payload
      asked.push(fields)
      if (wants.some(field => !(field in fields))) refuse(problem)
      if ('onlyReturnExisting' in fields && known === undefined) refuse('accountDoesNotExist')
      const status = known === undefined ? 201 : 200
      return { status, headers: { location: AT }, text: JSON.stringify({ status: 'valid', ...known }) }
    },
  }
  const use = (request: AccountRequest) =>
    useAccount(
      { ...session, request: () => Promise.reject(new Error('not used')) },
      accountKey(newAccountKey()),
      request,
    )
  return { asked, use }
}

it.each([
  ['external account binding', ['externalAccountBinding'], 'externalAccountRequired'],
  ['a contact', ['contact'], 'invalidContact'],
])('gets an account where %s is wanted for every request, a new one and a known one', async (_, wants, problem) => {
  for (const known of [undefined, { contact: ['mailto:ops@example.org'] }]) {
    const { asked, use } = authority(wants, problem, known)
    await use({ contact: 'ops@example.org', external })
    expect(asked.length).toBeLessThanOrEqual(2)
  }
})

it('does not send the key of an external account when the account is already registered', async () => {
  const { asked, use } = authority([], '', { contact: [] })
  await use({ contact: null, external })
  expect(asked).toEqual([{ onlyReturnExisting: true }])
})

it('reports that an external account is required, and repeats other errors', async () => {
  const request = { contact: null, external: null }
  const { use } = authority(['externalAccountBinding'], 'externalAccountRequired', undefined)
  await expect(use(request)).rejects.toThrow('Enter the EAB key ID and the HMAC key')
  await expect(authority(['contact'], 'invalidContact', undefined).use(request)).rejects.toThrow('invalidContact')
})
