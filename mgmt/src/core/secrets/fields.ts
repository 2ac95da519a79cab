import { createHmac, randomBytes } from 'node:crypto'
import { ALL_RECORDS } from '../kinds/keys.ts'
import { allDeclarations, declarationOf } from '../kinds/registry.ts'
import { decrypt, Envelope, encrypt, KEY_BYTES, type Keyring } from './envelope.ts'
import type { SecretFields, SecretType } from './secret.schema.ts'

/** How a secret is stored. */
export interface SecretField {
  readonly path: string
  readonly type: SecretType
  /** Undefined while it is not encrypted. */
  readonly keyId: string | undefined
  readonly changedAt: string | null
  readonly isReadable: boolean
}

export const declaredSecrets = (key: string): SecretFields | undefined =>
  declarationOf(key.slice(ALL_RECORDS.length))?.secrets

/** Whether any key with this prefix can have secrets. */
export const mayHaveSecrets = (prefix: string): boolean =>
  allDeclarations().some(({ key, secrets }) => {
    const declared = ALL_RECORDS + key
    return secrets !== undefined && (declared.startsWith(prefix) || prefix.startsWith(declared))
  })

const valueAt = (value: unknown, path: string): unknown =>
  path.split('.').reduce((parent, name) => Object(parent)[name], value)

const withValueAt = (parent: unknown, [name, ...rest]: string[], value: unknown): unknown =>
  name === undefined ? value : { ...Object(parent), [name]: withValueAt(Object(parent)[name], rest, value) }

const isSet = (value: unknown): value is string => typeof value === 'string' && value !== ''

/** Beside the values, so that a record that moves to another store keeps its dates, and readers see no extra field. */
const origins = new WeakMap<object, SecretField[]>()

/** The secrets in a value that `decryptFields` has returned. */
export const secretFieldsOf = (value: unknown): SecretField[] => origins.get(Object(value)) ?? []

const unreadable = new Map<string, Envelope>()
const salt = randomBytes(KEY_BYTES)

/**
 * A secret whose key is lost reads as a wrong one that cannot be guessed, so that its record can still be edited or
 * deleted. Writing it stores the envelope again. It has the form of a URL, because some secrets must.
 */
function placeholderFor(envelope: Envelope): string {
  const text = `https://unreadable.invalid/${createHmac('sha256', salt).update(envelope.encrypted).digest('hex')}`
  unreadable.set(text, envelope)
  return text
}

export function decryptFields(key: string, stored: unknown, keyring: Keyring): unknown {
  const fields: SecretField[] = []
  let value = stored
  for (const [path, type] of Object.entries(declaredSecrets(key) ?? {})) {
    const found = valueAt(stored, path)
    if (isSet(found)) fields.push({ path, type, keyId: undefined, changedAt: null, isReadable: true })
    const envelope = found instanceof Object ? Envelope.safeParse(found).data : undefined
    if (envelope === undefined) continue
    const { keyId, encrypted, changedAt } = envelope
    const dataKey = keyring.find(keyId)
    const text = dataKey && decrypt(encrypted, dataKey, `${key} ${path}`)
    fields.push({ path, type, keyId, changedAt, isReadable: text !== undefined })
    value = withValueAt(value, path.split('.'), text ?? placeholderFor(envelope))
  }
  if (fields.length > 0) origins.set(Object(value), fields)
  return value
}

/** `previous` is the decrypted value that this one replaces: secrets that have not changed keep their dates. */
export async function encryptFields(key: string, value: unknown, keyring: Keyring, previous?: unknown) {
  let stored = value
  for (const path of Object.keys(declaredSecrets(key) ?? {})) {
    const text = valueAt(value, path)
    if (!isSet(text)) continue
    const sources = valueAt(previous, path) === text ? [value, previous] : [value]
    const known = sources.flatMap(secretFieldsOf).find(field => field.path === path)
    const dataKey = await keyring.active()
    const envelope = unreadable.get(text) ?? {
      keyId: dataKey.id,
      encrypted: encrypt(text, dataKey, `${key} ${path}`),
      changedAt: known === undefined ? new Date().toISOString() : known.changedAt,
    }
    stored = withValueAt(stored, path.split('.'), envelope)
  }
  return stored
}
