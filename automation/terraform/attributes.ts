import { type Field, hasSecret, type Resource, type Setting, setting } from '../resources/model.ts'

export const TYPE_PREFIX = 'limiquantix_'

/** `_wo` is how providers mark a write-only argument. */
export const attributeName = ({ name, secret }: Field): string => (secret ? `${name}_wo` : name)

const SECRETS_VERSION = setting('secretsVersion', 'integer', 'change it to send the write-only arguments again', {
  option: true,
})

const SECRET_FILE = setting('secretFile', 'string', 'a local file that gets the secret, instead of the state')
const SECRET_IN_STATE = setting('secretInState', 'boolean', 'stores the secret in the state, in plain text', {
  option: true,
})

/** The settings of a resource, and what Terraform adds to them. */
export const attributesOf = ({ settings, state }: Resource): Setting[] => [
  setting('id', 'string', 'its id', { computed: true }),
  ...settings,
  ...(settings.some(hasSecret) ? [SECRETS_VERSION] : []),
  ...(settings.some(each => each.issued) ? [SECRET_FILE, SECRET_IN_STATE] : []),
  ...(state.length > 0
    ? [setting('state', 'object', 'what the host observes', { computed: true, fields: state, from: ['state'] })]
    : []),
]

export const PROVIDER_ATTRIBUTES: Setting[] = [
  setting('url', 'string', 'address of any host; by default LQX_URL'),
  setting('token', 'string', 'an API token; by default LQX_TOKEN', { issued: true }),
  setting('caFile', 'string', 'file with the certificate of the host or its CA; by default LQX_CA_FILE'),
  setting('fingerprint', 'string', 'SHA-256 fingerprint of the certificate of the host; by default LQX_FINGERPRINT'),
  setting('timeoutMinutes', 'number', 'how long a change to one resource may take; by default 60'),
].map(each => ({ ...each, option: true }))
