import { readFileSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { failure } from './errors.ts'

/** What a user specifies. `url` and `fingerprint` may list several hosts of one cluster, separated by commas. */
export interface Access {
  url?: string | undefined
  token?: string | undefined
  caFile?: string | undefined
  fingerprint?: string | undefined
}

export interface Settings {
  origins: string[]
  /** A paired site, to which the hosts pass all requests on. */
  site?: string | undefined
  token?: string | undefined
  ca?: string | undefined
  /** If there are any, they replace the verification by CA and name. */
  pins: string[]
}

const invalid = (message: string) => failure('invalid_settings', message)
const listed = (text = '') => text.split(/[\s,]+/).filter(Boolean)

/** Accepts a name, an address, or any URL of the UI. */
export function originOf(address: string): string {
  const text = address.includes('://') ? address : `https://${isIPv6(address) ? `[${address}]` : address}`
  if (!URL.canParse(text) || new URL(text).protocol !== 'https:') {
    throw invalid(`"${address}" is not the address of a host. Specify one such as https://192.0.2.10.`)
  }
  return new URL(text).origin
}

/** The UI shows another site below `/at/{site}`, so such a URL must not lead to changes at the host's own. */
const siteIn = (url = '') => /[^/]\/at\/([a-z\d][\w.-]*)/i.exec(url)?.[1]

/** The SHA-256 of a certificate in hexadecimal, or that of a public key as curl writes it: `sha256//BASE64`. */
function pinOf(text: string): string {
  if (/^sha256\/\/[A-Za-z0-9+/]{43}=$/.test(text)) return text
  const digits = text
    .replace(/^sha-?256[:=]/i, '')
    .replaceAll(':', '')
    .toUpperCase()
  if (!/^[0-9A-F]{64}$/.test(digits))
    throw invalid(`"${text}" is not a SHA-256 fingerprint: it needs 64 hexadecimal digits.`)
  return digits.replace(/..(?!$)/g, '$&:')
}

function readCa(path: string): string {
  let text: string
  try {
    text = readFileSync(path, 'utf8')
  } catch (error) {
    throw invalid(`Cannot read the CA file: ${(error as Error).message}`)
  }
  if (!text.includes('-----BEGIN CERTIFICATE-----')) throw invalid(`${path} contains no certificate in PEM format.`)
  return text
}

/** Validates `access`. What it omits comes from LQX_URL, LQX_TOKEN, LQX_CA_FILE and LQX_FINGERPRINT. */
export function settingsOf(access: Access = {}, env: NodeJS.ProcessEnv = process.env): Settings {
  const origins = listed(access.url || env.LQX_URL).map(originOf)
  if (origins.length === 0) throw invalid('Specify the address of a host, for example in LQX_URL.')
  const token = (access.token || env.LQX_TOKEN)?.trim()
  if (token && !/^[\x21-\x7e]+$/.test(token)) throw invalid('The API token contains invalid characters. Copy it again.')
  const trust =
    access.caFile || access.fingerprint ? access : { caFile: env.LQX_CA_FILE, fingerprint: env.LQX_FINGERPRINT }
  return {
    origins,
    site: siteIn(access.url || env.LQX_URL),
    token,
    ca: trust.caFile ? readCa(trust.caFile) : undefined,
    pins: listed(trust.fingerprint).map(pinOf),
  }
}
