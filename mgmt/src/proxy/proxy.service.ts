import { getCACertificates } from 'node:tls'
import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import type { Core } from '../core/api/ports.ts'
import { defineRecord } from '../core/kinds/declarations.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { checkCaCertificates, readCertificates } from '../core/lib/certificates.ts'
import type { ProxyPort } from '../core/web/proxy.port.ts'
import { isException } from './exceptions.ts'
import { parseProxyUrl } from './proxy.rules.ts'
import { type ProxySettings, type ProxyUpdate, StoredProxy } from './proxy.schema.ts'

/** The HTTP proxy through which all hosts of a cluster download. */
export interface ProxyService extends ProxyPort {
  /** The revision is 0 until a user changes the settings. */
  get(): Promise<{ settings: ProxySettings; revision: number }>
  /** Throws `etag_mismatch` and `invalid_request`. */
  change(wanted: ProxyUpdate, revision: number): Promise<ProxySettings>
}

const proxyRecord = defineRecord({
  key: 'settings/proxy',
  schema: StoredProxy,
  secrets: { password: 'proxy-password' },
  scope: 'installation',
})
const NONE: StoredProxy = { url: null, user: '', password: '', exceptions: [], ca: null }

const shown = ({ password, ...settings }: StoredProxy): ProxySettings => ({ ...settings, hasPassword: password !== '' })

function toStore({ exceptions, ca, ...wanted }: ProxyUpdate, current: StoredProxy): StoredProxy {
  const address = wanted.url === null ? undefined : parseProxyUrl(wanted.url)
  if (address === undefined) return NONE
  try {
    if (ca !== null) checkCaCertificates(ca)
  } catch (error) {
    throw invalidField('ca', `The CA certificate cannot be used: ${error instanceof Error ? error.message : error}.`)
  }
  const { url } = address
  const user = address.user || wanted.user
  const given = address.password || wanted.password
  if (user === '' && given) throw invalidField('user', 'Enter the user name that the password belongs to.')
  // Otherwise whoever may change the settings could have the stored password sent to a server of their own.
  if (user !== '' && given === undefined && current.password !== '' && (url !== current.url || user !== current.user))
    throw invalidField('password', 'Enter the password again, because the proxy or the user name has changed.')
  return { url, user, password: user === '' ? '' : (given ?? current.password), exceptions, ca }
}

export function createProxyService({ store, events }: Pick<Core, 'store' | 'events'>): ProxyService {
  const record = openSingleton(store, proxyRecord)
  const read = async () => {
    const entry = await record.get()
    return { stored: entry?.value ?? NONE, revision: entry?.revision ?? 0 }
  }
  return {
    async get() {
      const { stored, revision } = await read()
      return { settings: shown(stored), revision }
    },

    async change(wanted, revision) {
      const value = toStore(wanted, (await read()).stored)
      if ((await record.put(value, revision)) === undefined)
        throw new ApiError('etag_mismatch', 'These settings were changed by someone else. Reload them and try again.')
      events.resource('settings', 'proxy', 'updated')
      return shown(value)
    },

    async proxyFor(target) {
      const { url, user, password, exceptions, ca } = (await read()).stored
      if (url === null || isException(target, exceptions)) return undefined
      return {
        url: new URL(url),
        authorization: user === '' ? undefined : `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
        ca: ca === null ? undefined : [...getCACertificates(), ...readCertificates(ca).map(String)],
      }
    },
  }
}
