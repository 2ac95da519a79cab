import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { GroupRoles } from '../external.rules.ts'

const ENTITY_ID = 'urn:limiquantix'
export const MAX_METADATA = 128 * 1024

function isHttpsUrl(text: string): boolean {
  const url = URL.parse(text)
  return url?.protocol === 'https:' && url.username === '' && url.password === ''
}

const common = {
  enabled: z.boolean(),
  name: z.string().trim().min(1).max(40).meta({ description: 'Name of the provider, for the login page' }),
  entityId: z
    .string()
    .trim()
    .min(1)
    .max(1024)
    .default(ENTITY_ID)
    .meta({ description: 'Identifies this installation at the provider' }),
  metadata: z
    .string()
    .max(MAX_METADATA)
    .default('')
    .meta({ description: 'Metadata (XML) of the identity provider; not used with `metadataUrl`' }),
  metadataUrl: z
    .string()
    .trim()
    .max(2048)
    .refine(text => text === '' || isHttpsUrl(text), 'enter a URL that starts with https://, without a password')
    .optional()
    .meta({ description: 'The hosts load the metadata from there every hour, and so learn of new certificates' }),
  metadataCa: z
    .string()
    .max(64 * 1024)
    .optional()
    .meta({ description: 'CA certificates (PEM) for `metadataUrl`; by default public CAs' }),
  groupsAttribute: z
    .string()
    .trim()
    .min(1)
    .max(256)
    .default('groups')
    .meta({ description: 'Attribute that lists the groups of a user' }),
  ...GroupRoles.shape,
}

export const SamlUpdate = z.strictObject(common)
export type SamlUpdate = z.infer<typeof SamlUpdate>

export const SamlSettings = z.strictObject({
  ...common,
  issuer: z.string().meta({ description: 'Entity ID of the provider, from its metadata' }),
})
export type SamlSettings = z.infer<typeof SamlSettings>

export const SamlCertificate = z.strictObject({
  subject: z.string(),
  validTo: Timestamp,
  keyBits: z.number().int(),
  fingerprint256: z.string(),
})
export type SamlCertificate = z.infer<typeof SamlCertificate>

export const SamlStatus = z.strictObject({
  certificates: z
    .array(SamlCertificate)
    .meta({ description: 'With which the provider signs; empty while SAML is off' }),
  lastRefresh: z
    .strictObject({ at: Timestamp, error: z.string().nullable() })
    .nullable()
    .meta({ description: 'When this host last tried to load the metadata from its URL' }),
})
export type SamlStatus = z.infer<typeof SamlStatus>

export const NO_SAML: SamlSettings = {
  enabled: false,
  name: 'SAML',
  entityId: ENTITY_ID,
  metadata: '',
  issuer: '',
  groupsAttribute: 'groups',
  groups: [],
  otherwise: null,
}
