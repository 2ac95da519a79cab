import { z } from 'zod'
import { GroupRoles } from '../external.rules.ts'

const WELL_KNOWN = /\/(\.well-known\/openid-configuration\/?)?$/

const Issuer = z
  .string()
  .overwrite(text => text.trim().replace(WELL_KNOWN, ''))
  .max(2048)
  .regex(/^(https:\/\/[^\s@?#]+)?$/i, 'use an address that begins with https://')
  .refine(text => text === '' || URL.canParse(text), 'has no host name, or an invalid port')
  .meta({ description: 'Issuer URL of the OpenID Connect provider' })

const common = {
  enabled: z.boolean(),
  name: z.string().trim().min(1).max(40).meta({ description: 'Name of the provider, for the login page' }),
  issuer: Issuer,
  clientId: z.string().trim().max(256),
  scope: z
    .string()
    .trim()
    .max(512)
    .regex(/^openid( [\x21\x23-\x5b\x5d-\x7e]+)*$/, 'begin with "openid", and separate scopes with one space')
    .default('openid profile email'),
  groupsClaim: z
    .string()
    .trim()
    .min(1)
    .max(256)
    .default('groups')
    .meta({ description: 'Claim that lists the groups of a user; use dots for a nested claim' }),
  ca: z
    .string()
    .max(64 * 1024)
    .nullable()
    .default(null)
    .meta({ description: 'CA certificates (PEM) for the provider; null: public CAs' }),
  ...GroupRoles.shape,
}

/** The settings as returned, without the secret. */
export const SsoSettings = z.strictObject({ ...common, hasClientSecret: z.boolean() })
export type SsoSettings = z.infer<typeof SsoSettings>

export const SsoUpdate = z
  .strictObject({
    ...common,
    clientSecret: z
      .string()
      .trim()
      .max(1024)
      .nullable()
      .default(null)
      .meta({ description: 'Never returned; null keeps the stored one while the issuer stays the same' }),
  })
  .refine(({ enabled, issuer }) => !enabled || issuer !== '', { path: ['issuer'], error: 'enter the issuer' })
  .refine(({ enabled, clientId }) => !enabled || clientId !== '', { path: ['clientId'], error: 'enter the client ID' })
export type SsoUpdate = z.infer<typeof SsoUpdate>

export const SsoRecord = z.strictObject({ format: z.literal(1), ...common, clientSecret: z.string().nullable() })
export type SsoConfig = Omit<z.infer<typeof SsoRecord>, 'format'>

export const NO_SSO: SsoConfig = {
  enabled: false,
  name: 'single sign-on',
  issuer: '',
  clientId: '',
  clientSecret: null,
  ca: null,
  scope: 'openid profile email',
  groupsClaim: 'groups',
  groups: [],
  otherwise: null,
}

/** The page of the provider, to be opened by the browser. */
export const SsoRedirect = z.strictObject({ url: z.string() })

export const SsoCallback = z.strictObject({
  query: z.string().max(7_000).meta({ description: 'Query string of the redirect from the provider' }),
})
