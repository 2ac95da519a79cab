import type { Routes } from '../core/api/http.ts'
import type { Core } from '../core/api/ports.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { ProxyPort } from '../core/web/proxy.port.ts'
import { accountStore } from './account.ts'
import { type AuthPorts, createAuthService } from './auth.service.ts'
import { createDirectory } from './directory.ts'
import { accountCheck } from './ldap/account-check.ts'
import { onServer } from './ldap/connection.ts'
import { ldapRoutes } from './ldap/ldap.routes.ts'
import { createLdapService, ldapStore } from './ldap/ldap.service.ts'
import { createLogins } from './logins.ts'
import { personalTokenRoutes } from './personal-token.routes.ts'
import { downloadMetadata } from './saml/metadata.download.ts'
import { samlRoutes } from './saml/saml.routes.ts'
import { createSamlService, samlStore } from './saml/saml.service.ts'
import { createPasswordCheck } from './security/password-check.ts'
import { securityRoutes } from './security/security.routes.ts'
import { createSecurityService } from './security/security.service.ts'
import { securityStore } from './security/security.store.ts'
import { situationReader } from './security/situation.ts'
import { sessionRoutes } from './session.routes.ts'
import { sessionListRoutes } from './session-list.routes.ts'
import { sessionStore } from './sessions.ts'
import { createOpenIdClient } from './sso/provider.client.openid.ts'
import { ssoRoutes } from './sso/sso.routes.ts'
import { createSsoService } from './sso/sso.service.ts'
import { ssoStore } from './sso/sso.store.ts'
import { loginSettings } from './system-settings.ts'
import { createThrottle, type Throttle } from './throttle.ts'
import { tokenRoutes } from './token.routes.ts'
import { type AuditHistory, assignTokensToCreators } from './token-creators.ts'
import { tokenStore } from './tokens.ts'
import { createSecondFactorCheck } from './two-factor/check.service.ts'
import { createEnrolmentService } from './two-factor/enrolment.service.ts'
import { factorsStore, policyStore } from './two-factor/factors.store.ts'
import { twoFactorRoutes } from './two-factor/two-factor.routes.ts'
import { userRoutes } from './user.routes.ts'
import { createUserService } from './user.service.ts'
import { type External, userStore } from './user.store.ts'

export { auditRoutes } from './audit.routes.ts'
export { type AuditStore, auditStore } from './audit.ts'
export type { AuthService } from './auth.service.ts'
export { authenticate } from './authenticate.ts'
export { installerSeed } from './installer-seed.ts'
export type { SecurityService } from './security/security.service.ts'
export type { SessionStore } from './sessions.ts'
export { newSetupCode, setupCodeFile } from './setup-code.ts'
export type { TokenStore } from './tokens.ts'
export type { UserService } from './user.service.ts'
export { createThrottle }

interface Context extends Omit<AuthPorts, 'providers'> {
  core: Pick<Core, 'store' | 'level' | 'workers' | 'events' | 'parsers' | 'log' | 'hostId'>
  hostDb: SqlDatabase
  throttle: Throttle
  proxies: ProxyPort
  /** Asks about the certificate of this host. */
  isSelfSigned(): boolean
  /** Deletes the grants and memberships of a user. */
  revokeGrants(username: string): Promise<void>
  /** Ends following the store. */
  signal: AbortSignal
}

/** Users, tokens and all ways to log in, connected. */
export async function openAuth({
  core,
  hostDb,
  throttle,
  signal,
  revokeGrants,
  isSelfSigned,
  proxies,
  ...ports
}: Context) {
  const { store, events, log } = core
  const [accounts, known, tokens] = [accountStore(store), userStore(store), tokenStore(store, hostDb)]
  const [factors, policy] = [factorsStore(store), policyStore(store)]
  const providers = { 'single-sign-on': ssoStore(store), saml: samlStore(store), ldap: ldapStore(store) }
  const rules = securityStore(store)
  for (const each of [accounts, known, tokens, factors, policy, rules, ...Object.values(providers)])
    await each.follow(log, signal)

  const security = createSecurityService(rules, { twoFactor: policy, events, isSelfSigned })
  const checkPassword = createPasswordCheck({
    parsers: core.parsers,
    isOn: () => security.current().refuseCommonPasswords,
    hostName: ports.hostName,
  })
  const sso = createSsoService(providers['single-sign-on'], known, createOpenIdClient(proxies), createThrottle())
  const saml = createSamlService(providers.saml, known, core, {
    downloadMetadata,
    refusesWeakSignatures: () => security.current().refuseWeakSamlSignatures,
  })
  const ldap = createLdapService(providers.ldap, known, onServer, core)
  const isTrusted = ({ source, issuer }: External) =>
    providers[source].current().enabled && (source === 'ldap' || providers[source].current().issuer === issuer)
  const logins = createLogins(accounts, known, { isTrusted, enrolmentOf: factors.enrolmentOf, directory: ldap })
  // Whoever can change the settings can become an administrator.
  const isAdministrator = (name: string) =>
    logins.roleOf(name) === 'administrator' || ports.permissionsOf(name).permissions.includes('settings:write')
  const sessions = sessionStore(hostDb, Date.now, logins.accessId, isAdministrator)
  const secondFactor = createSecondFactorCheck(factors, policy, {
    entersPassword: logins.entersPassword,
    isAdministrator,
  })
  const { isRequired } = secondFactor
  const enrolment = createEnrolmentService({ factors, policy, logins, isRequired, hostName: ports.hostName })
  const revokePersonalTokens = async (name: string) => {
    for (const { id } of tokens.list().filter(({ owner, personal }) => personal && owner === name)) {
      if (tokens.get(id) === undefined) continue
      await tokens.delete(id)
      events.resource('tokens', id, 'deleted')
    }
  }
  const users = createUserService(known, logins, factors, {
    security: security.current,
    checkPassword,
    revokePersonalTokens,
    async release(name) {
      await revokeGrants(name)
      for (const { id, owner } of tokens.list()) if (owner === name) await tokens.delete(id)
    },
  })
  const auth = createAuthService(accounts, logins, sessions, throttle, secondFactor, {
    ...ports,
    security,
    checkPassword,
    // The names that are typed at a login must not fill the cache of permissions.
    isAdministrator: name => logins.roleOf(name) !== undefined && isAdministrator(name),
    revokePersonalTokens,
    providers: () => ({ singleSignOn: sso.providerName(), saml: saml.providerName() }),
  })
  const ldapAccounts = accountCheck(core.workers, ldap, () => [
    ...tokens.list().map(({ owner }) => owner),
    ...sessions.list().map(({ username }) => username),
  ])
  const directory = createDirectory(known, logins, tokens, ldapAccounts.isOverdue)
  const routes: Routes[] = [
    sessionRoutes(auth),
    tokenRoutes(tokens, events, directory, auth, security),
    personalTokenRoutes(tokens, events, auth),
    userRoutes(users, events),
    ssoRoutes(sso, auth),
    samlRoutes(saml, auth),
    ldapRoutes(ldap),
    twoFactorRoutes(enrolment, auth),
    securityRoutes(security, situationReader({ users: known, logins, sessions, factors, saml, sso, security })),
    sessionListRoutes(sessions, core.hostId),
  ]
  const systemSettings = loginSettings({ ldap, sso, saml, enrolment, security })
  return {
    accounts,
    auth,
    users,
    sessions,
    tokens,
    directory,
    routes,
    systemSettings,
    security,
    samlStatus: saml.status,
    /** Starts the background work. Returns a function to be called when the feature level may have changed. */
    startAuth(audit: AuditHistory): () => void {
      ldapAccounts.start()
      return core.workers.add('token-creators', {
        title: 'Assigning API tokens to their creators',
        atOnce: true,
        run: () => assignTokensToCreators(core, tokens, directory, audit),
      }).wake
    },
  }
}
