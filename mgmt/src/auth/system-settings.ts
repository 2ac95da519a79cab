import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import { LdapSettings } from './ldap/ldap.schema.ts'
import type { LdapService } from './ldap/ldap.service.ts'
import { SamlSettings } from './saml/saml.schema.ts'
import type { SamlService } from './saml/saml.service.ts'
import { SecuritySettings } from './security/security.schema.ts'
import type { SecurityService } from './security/security.service.ts'
import { SsoSettings } from './sso/sso.schema.ts'
import type { SsoService } from './sso/sso.service.ts'
import type { EnrolmentService } from './two-factor/enrolment.service.ts'
import { TwoFactorSettings } from './two-factor/two-factor.schema.ts'

interface Services {
  ldap: LdapService
  sso: SsoService
  saml: SamlService
  enrolment: EnrolmentService
  security: SecurityService
}

/** The settings for logins, as backups save and restore them. */
export const loginSettings = ({ ldap, sso, saml, enrolment, security }: Services) => [
  systemSetting({
    key: 'ldap',
    title: 'LDAP',
    scope: 'installation',
    schema: LdapSettings,
    caution: 'Its servers must be running.',
    read: () => ldap.settings().then(ifSaved),
    secretLabel: ({ hasBindPassword, servers }) => hasBindPassword && `Bind password for ${servers.join(', ')}`,
    write: ({ hasBindPassword: _, ...saved }, { secret }) =>
      ldap.change({ ...saved, bindPassword: secret }, NEVER_SAVED),
  }),
  systemSetting({
    key: 'single-sign-on',
    title: 'OpenID Connect',
    scope: 'installation',
    schema: SsoSettings,
    caution: 'The provider must be running, and accept the addresses of these hosts.',
    read: () => sso.settings().then(ifSaved),
    secretLabel: ({ hasClientSecret, issuer }) => hasClientSecret && `Client secret for ${issuer}`,
    write: ({ hasClientSecret: _, ...saved }, { secret }) =>
      sso.change({ ...saved, clientSecret: secret.trim() }, NEVER_SAVED),
  }),
  systemSetting({
    key: 'saml',
    title: 'SAML',
    scope: 'installation',
    schema: SamlSettings,
    caution: 'The provider must accept the addresses of these hosts.',
    read: () => saml.settings().then(ifSaved),
    write: saved => saml.change(saved, NEVER_SAVED),
  }),
  systemSetting({
    key: 'two-factor',
    title: 'Two-factor policy',
    scope: 'installation',
    schema: TwoFactorSettings,
    caution: 'Users set up their second factors again.',
    read: () => enrolment.settings().then(ifSaved),
    write: saved => enrolment.change(saved, NEVER_SAVED),
  }),
  systemSetting({
    key: 'security',
    title: 'Security settings',
    scope: 'installation',
    schema: SecuritySettings,
    caution: 'The user admin can still log in afterwards. Check the addresses of the trusted proxies.',
    read: () => security.settings().then(ifSaved),
    write: saved => security.restore(saved, NEVER_SAVED),
  }),
]
