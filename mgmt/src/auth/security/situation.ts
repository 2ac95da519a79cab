import type { TLSSocket } from 'node:tls'
import type { FastifyRequest } from 'fastify'
import { isModernCipher } from '../../core/http/transport.ts'
import { sessionIdIn } from '../caller.ts'
import type { Logins } from '../logins.ts'
import { MIN_KEY_BITS } from '../saml/protocol.ts'
import type { SamlService } from '../saml/saml.service.ts'
import type { SessionStore } from '../sessions.ts'
import type { SsoService } from '../sso/sso.service.ts'
import type { FactorsStore } from '../two-factor/factors.store.ts'
import type { External, UserStore } from '../user.store.ts'
import type { Situation } from './security.rules.ts'
import type { SecurityService } from './security.service.ts'

interface Sources {
  users: UserStore
  logins: Logins
  sessions: SessionStore
  factors: FactorsStore
  saml: SamlService
  sso: SsoService
  security: SecurityService
}

/** Gathers what the security rules need to know about a caller and the installation. */
export const situationReader =
  ({ users, logins, sessions, factors, saml, sso, security }: Sources) =>
  async (request: FastifyRequest): Promise<Situation> => {
    const name = request.principal?.via === 'session' ? request.principal.name : undefined
    const ownId = name === undefined ? undefined : sessionIdIn(request)
    const cipher = (request.raw.socket as Partial<TLSSocket>).getCipher?.()?.name
    const { certificates } = await saml.status()
    const open = sessions.providerLogins()
    const provider = (source: External['source'], providerName: string | null, hasOnlyShortKeys: boolean) => {
      const own = open.filter(({ username }) => users.find(username)?.external?.source === source)
      const seen = own.map(login => ({ ...login, isCaller: login.id === ownId }))
      return providerName === null ? [] : [{ name: providerName, hasOnlyShortKeys, logins: seen }]
    }
    return {
      user:
        name === undefined
          ? undefined
          : {
              name,
              isLocal: logins.hasPassword(name),
              entersPassword: logins.entersPassword(name),
              hasSecondFactor: factors.isEnrolled(name),
            },
      otherAdministrators: users
        .list()
        .flatMap(([each]) => (logins.hasPassword(each) && logins.roleOf(each) === 'administrator' ? each : [])),
      providers: [
        ...provider(
          'saml',
          saml.providerName(),
          certificates.every(({ keyBits }) => keyBits < MIN_KEY_BITS),
        ),
        ...provider('single-sign-on', sso.providerName(), false),
      ],
      hasTrustedCertificate: security.hasTrustedCertificate(request),
      hasModernCipher: cipher === undefined || isModernCipher(cipher),
    }
  }
