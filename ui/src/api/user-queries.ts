import { read, readAll, readTagged } from './query.ts'

export const users = () => readAll(['settings', 'one', 'users'], '/users')

export const singleSignOn = () => readTagged(['settings', 'one', 'single-sign-on'], '/settings/single-sign-on')

export const samlSettings = () => readTagged(['settings', 'one', 'saml'], '/settings/saml')

export const ldapSettings = () => readTagged(['settings', 'one', 'ldap'], '/settings/ldap')

export const twoFactorSettings = () => readTagged(['settings', 'one', 'two-factor'], '/settings/two-factor')

export const twoFactorStatus = () => read(['account', 'two-factor'], '/account/two-factor')

export const sessions = () => readAll(['account', 'sessions'], '/sessions')

export const samlStatus = () => read(['settings', 'one', 'saml', 'status'], '/settings/saml/status')

export const securitySettings = () => readTagged(['settings', 'one', 'security'], '/settings/security')

export const securityRecommendations = () =>
  read(['settings', 'one', 'security', 'recommendations'], '/settings/security/recommendations')
