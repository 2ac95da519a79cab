import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { selfSigned } from '../../system/openssl.ts'
import { challengeUrl } from './acme.challenges.ts'
import type { AcmeDriver } from './acme.driver.ts'

/**
 * An ACME server that accepts everything. `error` in the name of the directory makes it unreachable, in a host name it
 * makes the verification fail.
 */
export function createSimAcmeDriver({ stepMs }: { stepMs: number }): AcmeDriver {
  let external: { kid: string } | null = null
  return {
    async order({ directory, names }, { signal, step }) {
      const steps = ['Contacting the CA', 'The CA is validating the names', 'Fetching the certificate']
      for (const [index, message] of steps.entries()) {
        step(index, steps.length, message)
        await delay(stepMs, undefined, { signal })
        if (directory.includes('error')) {
          throw new ApiError('unavailable', `The CA cannot be reached at ${directory}: no service is listening.`)
        }
      }
      const bad = names.find(name => name.includes('error'))
      if (bad !== undefined) {
        const text = `The CA checked ${challengeUrl(bad, 'token')}. The CA reports: Connection refused (connection)`
        throw new ApiError('unavailable', text)
      }
      const pem = await selfSigned({ commonName: names[0] ?? '', dnsNames: names, addresses: [] })
      const [key = '', certificate = ''] = pem.split(/(?=-----BEGIN CERTIFICATE)/)
      return { key, certificate }
    },
    hasExternalKey: async kid => external?.kid === kid,
    async writeExternalKey(account) {
      external = account === null ? null : { kid: account.kid }
    },
  }
}
