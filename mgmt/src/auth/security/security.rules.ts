import { ADMINISTRATOR } from '../user.rules.ts'
import type { HardeningRule } from './security.schema.ts'

/** An open session that began at an identity provider. */
export interface SeenLogin {
  isCaller: boolean
  hasSecondFactor: boolean
  hasWeakSignature: boolean
}

/** What decides whether a rule can be turned on safely, as the host that serves the request knows it. */
export interface Situation {
  /** Undefined for an API token. */
  user: { name: string; isLocal: boolean; entersPassword: boolean; hasSecondFactor: boolean } | undefined
  /** Local users other than `admin` who can log in, and have the role of an administrator. */
  otherAdministrators: readonly string[]
  /** Those of SAML and OpenID Connect that are turned on. */
  providers: readonly { name: string; hasOnlyShortKeys: boolean; logins: readonly SeenLogin[] }[]
  /** The browser gets a certificate that is not self-signed. */
  hasTrustedCertificate: boolean
  hasModernCipher: boolean
}

export interface Obstacle {
  remedy: string
  /** The rule would keep the caller, or every administrator, from logging in. */
  locksOut: boolean
}

const caution = (remedy: string): Obstacle => ({ remedy, locksOut: false })
const lockout = (remedy: string): Obstacle => ({ remedy, locksOut: true })

function ofAdminLogin({ user, otherAdministrators }: Situation): Obstacle | undefined {
  if (otherAdministrators.length === 0)
    return lockout('Create another local user with the role Administrator, and log in as that user.')
  const remedy = `Log in as another local administrator, such as ${otherAdministrators[0]}.`
  if (user?.name === ADMINISTRATOR) return lockout(remedy)
  return user?.isLocal ? undefined : caution(remedy)
}

function ofWeakSignatures({ providers }: Situation): Obstacle | undefined {
  const weak = providers.find(each => each.hasOnlyShortKeys || each.logins.some(login => login.hasWeakSignature))
  if (weak === undefined) return undefined
  return {
    remedy: `Have ${weak.name} sign with SHA-256 and a key of at least 2048 bits, and log in there again.`,
    locksOut: weak.logins.some(({ isCaller, hasWeakSignature }) => isCaller && hasWeakSignature),
  }
}

function ofProviderSecondFactor({ providers }: Situation): Obstacle | undefined {
  const own = providers.find(({ logins }) => logins.some(each => each.isCaller && !each.hasSecondFactor))
  if (own !== undefined) return lockout(`${own.name} has reported no second factor for your login. Require one there.`)
  const silent = providers.find(({ logins }) => !logins.some(each => each.hasSecondFactor))
  return (
    silent && caution(`Log in to this host through ${silent.name} with a second factor, to see that it reports one.`)
  )
}

/** Sessions of an earlier version do not tell how the provider has signed them, or how their user has authenticated. */
const ofUnknownLogin = ({ user, providers }: Situation): Obstacle | undefined =>
  user?.entersPassword === false && !providers.some(({ logins }) => logins.some(each => each.isCaller))
    ? lockout('Log in again, so that this host can check what your identity provider reports.')
    : undefined

const OBSTACLES: Partial<Record<HardeningRule, (situation: Situation) => Obstacle | undefined>> = {
  requireSecondFactor: ({ user }) =>
    user?.entersPassword && !user.hasSecondFactor
      ? caution('Add a second factor to your own account, under Account → Profile.')
      : undefined,
  disableAdminLogin: ofAdminLogin,
  refuseWeakSamlSignatures: situation => ofUnknownLogin(situation) ?? ofWeakSignatures(situation),
  requireProviderSecondFactor: situation => ofUnknownLogin(situation) ?? ofProviderSecondFactor(situation),
  strictTransportSecurity: ({ hasTrustedCertificate }) =>
    hasTrustedCertificate ? undefined : caution('Replace the self-signed certificate under Settings → Certificate.'),
  modernCiphersOnly: ({ hasModernCipher }) =>
    hasModernCipher ? undefined : lockout('Update your browser or proxy: this connection uses an older cipher.'),
}

export const obstacleTo = (rule: HardeningRule, situation: Situation): Obstacle | undefined =>
  OBSTACLES[rule]?.(situation)
