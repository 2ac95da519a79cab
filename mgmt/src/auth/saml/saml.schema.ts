import { z } from 'zod'
import { GroupRoles } from '../external.rules.ts'

const ENTITY_ID = 'urn:limiquantix'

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
    .max(128 * 1024)
    .meta({ description: 'Metadata (XML) of the identity provider' }),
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
