import { z } from 'zod'

const MAX_PROXIES = 64

const off = (description: string) => z.boolean().default(false).meta({ description })

const TrustedProxy = z
  .string()
  .trim()
  .max(64)
  .overwrite(text => (text.includes('/') ? text : `${text}/${text.includes(':') ? 128 : 32}`))
  .pipe(z.union([z.cidrv4(), z.cidrv6()], 'enter an IP address, or a network such as 192.0.2.0/28'))
  .refine(network => !network.endsWith('/0'), 'would let every client choose its own address')

/** Stricter rules. Each refuses something that a client of an earlier version may do, so all are off by default. */
const rules = {
  requirePasswordForTokens: off('Users enter their password to create an API token'),
  refuseCommonPasswords: off('New passwords that are common or easy to guess are refused'),
  requirePasswordChange: off('Users replace a password that an administrator has set at their next login'),
  disableAdminLogin: off('The built-in user `admin` cannot log in; its tokens keep working'),
  refuseWeakSamlSignatures: off('SAML responses with SHA-1, or with a key of less than 2048 bits, are refused'),
  requireProviderSecondFactor: off('SAML and OpenID Connect providers must report a second factor'),
  strictTransportSecurity: off('Send Strict-Transport-Security, unless the certificate is self-signed'),
  modernCiphersOnly: off('TLS 1.2 only with ECDHE, and AES-GCM or ChaCha20'),
}

export const SecuritySettings = z.strictObject({
  ...rules,
  trustedProxies: z
    .array(TrustedProxy)
    .max(MAX_PROXIES)
    .default([])
    .meta({ description: 'Addresses or networks of reverse proxies whose X-Forwarded-For names the client' }),
})
export type SecuritySettings = z.infer<typeof SecuritySettings>

export const HardeningRule = z.enum(['requireSecondFactor', ...z.strictObject(rules).keyof().options])
export type HardeningRule = z.infer<typeof HardeningRule>

export const SecurityRecommendation = z.strictObject({
  rule: HardeningRule.meta({
    description: 'A field of the security settings; `requireSecondFactor` is the two-factor policy `everyone`',
  }),
  isOn: z.boolean(),
  obstacle: z.string().nullable().meta({
    description: 'What to do before it is turned on. Applying the recommendations leaves such a rule as it is.',
  }),
})
export type SecurityRecommendation = z.infer<typeof SecurityRecommendation>
export const SecurityRecommendations = z.strictObject({ rules: z.array(SecurityRecommendation) })
