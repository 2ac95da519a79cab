import type { HardeningRule } from '../../../../../mgmt/api-types.ts'

/** What each rule does, and what stops working with it. */
export const RULE_TEXTS: Record<HardeningRule, { label: string; hint: string }> = {
  requireSecondFactor: {
    label: 'Require a second factor for everyone',
    hint: 'Local and LDAP users add one before they can continue. Scripts need API tokens instead of passwords.',
  },
  requirePasswordForTokens: {
    label: 'Require the password to create an API token',
    hint: 'A stolen session cannot become a token. Users of single sign-on log in again instead.',
  },
  refuseCommonPasswords: {
    label: 'Refuse common passwords',
    hint: 'New passwords must not be leaked ones, patterns, or variations of a name. Existing passwords keep working.',
  },
  requirePasswordChange: {
    label: 'Require users to replace assigned passwords',
    hint: 'A password that an administrator sets from now on is valid for choosing another, and for nothing else.',
  },
  disableAdminLogin: {
    label: 'Disable the login of admin',
    hint: 'Its API tokens keep working. Resetting its password in the console menu enables it again.',
  },
  refuseWeakSamlSignatures: {
    label: 'Refuse weak SAML signatures',
    hint: 'The provider must not use SHA-1, or a key of less than 2048 bits.',
  },
  requireProviderSecondFactor: {
    label: 'Require a second factor from identity providers',
    hint: 'SAML and OpenID Connect logins are refused unless the provider reports one.',
  },
  strictTransportSecurity: {
    label: 'Enforce HTTPS in browsers (HSTS)',
    hint: 'For a year, browsers refuse HTTP and invalid certificates for the name of a host and its subdomains. Its IP address is not affected.',
  },
  modernCiphersOnly: {
    label: 'Allow only modern TLS ciphers',
    hint: 'Clients with TLS 1.2 need ECDHE, and AES-GCM or ChaCha20.',
  },
}
