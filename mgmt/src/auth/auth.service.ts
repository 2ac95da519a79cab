import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import type { AccountStore } from './account.ts'
import type { ChangePasswordRequest, LoginRequest, Session, SetupRequest, SetupStatus } from './auth.schema.ts'
import type { Logins } from './logins.ts'
import type { PasswordCheck } from './security/password-check.ts'
import type { SecurityService } from './security/security.service.ts'
import { type Client, type LiveSession, type ProviderLogin, SESSION_COOKIE, type SessionStore } from './sessions.ts'
import { sameSetupCode } from './setup-code.ts'
import type { Throttle } from './throttle.ts'
import type { SecondFactorCheck } from './two-factor/check.service.ts'
import { ADMINISTRATOR, accountOf } from './user.rules.ts'

export interface AuthPorts {
  permissionsOf(username: string): Pick<Session, 'permissions' | 'scopedPermissions'>
  version: string
  hostName(): string
  setHostName(name: string): Promise<void>
  /** Names of the identity providers that are turned on. */
  providers(): Pick<SetupStatus, 'singleSignOn' | 'saml'>
  /** The code on the console; undefined when setup is done. */
  setupCode(): string | undefined
  /** Called once, after the administrator's account was created. */
  setupDone(): Promise<void>
}

/** A user of an identity provider has no password here, and logs in again instead. */
const RECENT_LOGIN_MS = 10 * 60_000

interface AuthParts {
  security: Pick<SecurityService, 'current' | 'onChange' | 'enableAdminLogin'>
  checkPassword: PasswordCheck
  isAdministrator(username: string): boolean
  revokePersonalTokens(username: string): Promise<void>
}

/** A session with the value of its cookie. */
export interface Login {
  session: Session
  cookie: string
}

const secondsUntil = (at: number): number => Math.max(0, Math.floor((at - Date.now()) / 1000))

/** `__Host-` makes browsers send it only to this host, over TLS, for all paths. */
export function sessionCookie(token: string, expiresAt: number): string {
  return `${SESSION_COOKIE}=${token}; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=${secondsUntil(expiresAt)}`
}
export const ENDED_COOKIE = sessionCookie('', 0)

export function createAuthService(
  accounts: AccountStore,
  logins: Logins,
  sessions: SessionStore,
  throttle: Throttle,
  secondFactor: SecondFactorCheck,
  ports: AuthPorts & AuthParts,
) {
  const { security } = ports
  const view = (live: LiveSession): Session => ({
    username: live.username,
    role: live.role,
    ...ports.permissionsOf(live.username),
    csrfToken: live.csrfToken,
    hasPassword: logins.hasPassword(live.username),
    ...(security.current().requirePasswordForTokens && {
      needsPasswordForTokens: logins.entersPassword(live.username),
    }),
    mustEnrol: secondFactor.mustEnrol(live.username),
    expiresAt: new Date(live.expiresAt).toISOString(),
    hostName: ports.hostName(),
    version: ports.version,
  })
  const endAll = () => sessions.endAllOf(ADMINISTRATOR)
  // The first version neither stores nor checks the password that a session began with.
  accounts.onNewPassword(endAll)
  const endIfDisabled = () => security.current().disableAdminLogin && endAll()
  security.onChange(endIfDisabled)
  endIfDisabled()
  const account = (name: string) => ({ name, isAdministrator: ports.isAdministrator(name) })
  const confirmPassword = async (username: string, password: string, { address }: Client): Promise<void> => {
    if (!(await throttle.attempt(address, () => logins.verify(username, password), false, account(username))))
      throw new ApiError('forbidden', 'The current password is wrong.')
  }
  /** By their password, or with single sign-on, by a recent login at this host. */
  const confirmIdentity = async (username: string, password: string | undefined, client: Client, purpose: string) => {
    if (logins.entersPassword(username)) {
      if (password === undefined) throw invalidField('password', `Enter your password to ${purpose}.`)
      return await confirmPassword(username, password, client)
    }
    const session = sessions.find(client.sessionToken ?? '')
    if (session !== undefined && Date.now() - session.createdAt <= RECENT_LOGIN_MS) return
    const login = session === undefined ? `Log in at ${ports.hostName()} itself` : 'Log out and in again'
    throw new ApiError('forbidden', `${login}, and ${purpose} within ten minutes.`)
  }
  const begin = (username: string, client: Client, login?: ProviderLogin): Login => {
    const { disableAdminLogin, requireProviderSecondFactor } = security.current()
    const role = username === ADMINISTRATOR && disableAdminLogin ? undefined : logins.roleOf(username)
    if (role === undefined) throw new ApiError('forbidden', 'This user is disabled. Ask an administrator.')
    if (client.admits?.(username) === false)
      throw new ApiError('forbidden', 'This port is only for members of projects. Log in on the management port.')
    if (login?.hasSecondFactor === false && requireProviderSecondFactor)
      throw new ApiError(
        'forbidden',
        'Your identity provider has reported no second factor, which Settings → Security requires. Log in there with one.',
      )
    const { token, session } = sessions.create(username, role, client, login)
    return { session: view(session), cookie: sessionCookie(token, session.expiresAt) }
  }
  const restart = (username: string, client: Client): Login => {
    sessions.endAllOf(username)
    return begin(username, client)
  }
  /** The password that replaces a temporary one at this login. Throws when it is missing. */
  const replacementFor = async (name: string, { password, newPassword }: LoginRequest): Promise<string | undefined> => {
    const isDue = security.current().requirePasswordChange && logins.hasTemporaryPassword(name)
    if (!isDue || logins.roleOf(name) === undefined) return undefined
    if (newPassword === undefined)
      throw new ApiError(
        'forbidden',
        'An administrator has set this password. Log in to the web UI, and choose your own.',
        {
          details: { newPasswordRequired: true },
        },
      )
    if (newPassword.normalize() === password.normalize())
      throw invalidField('newPassword', 'Choose another password than the one that you were given.')
    await ports.checkPassword('newPassword', newPassword, name)
    return newPassword
  }

  return {
    setupDone: (): Promise<boolean> => accounts.exists(),
    /** For a user who has been identified. Throws `forbidden` when the user is disabled. */
    begin,
    /** The same, after ending the other sessions of the user. */
    restart,
    /** Before a user changes how they log in. Throws `forbidden`, `rate_limited`. */
    confirmPassword,
    confirmIdentity,
    /** Before a session creates a token, which would outlive it. Throws `forbidden`, `invalid_request`, `rate_limited`. */
    async confirmForToken(username: string, password: string | undefined, client: Client): Promise<void> {
      if (security.current().requirePasswordForTokens)
        await confirmIdentity(username, password, client, 'create an API token')
    },
    mustEnrol: secondFactor.mustEnrol,
    sshKeys: logins.sshKeys,
    rememberSshKeys: logins.rememberSshKeys,

    async setupStatus(): Promise<SetupStatus> {
      const { hostName, version, providers } = ports
      return { required: !(await accounts.exists()), hostName: hostName(), version, ...providers() }
    },

    /** Creates the administrator's account and logs in. Throws `illegal_state`, `forbidden`, `rate_limited`. */
    async setup({ setupCode, password, hostName }: SetupRequest, client: Client): Promise<Login> {
      if (await accounts.exists()) throw new ApiError('illegal_state', 'This host is already set up. Log in instead.')
      const code = ports.setupCode()
      const isRight = async () => code !== undefined && sameSetupCode(setupCode, code)
      const right = await throttle.attempt(client.address, isRight, true)
      if (!right) {
        throw new ApiError('forbidden', "The setup code is wrong. It is shown on the host's screen and serial console.")
      }
      await accounts.create(password)
      await ports.setupDone()
      await ports.setHostName(hostName)
      return begin(ADMINISTRATOR, client)
    },

    /** Throws `unauthenticated`, `second_factor_required`, `setup_required`, `rate_limited`, `forbidden` (no access). */
    async login(request: LoginRequest, client: Client): Promise<Login> {
      const { username, password } = request
      if (!(await accounts.exists())) throw new ApiError('setup_required', 'Set up this host first.')
      let name: string | undefined
      const isRight = async () => {
        const identified = await logins.identify(username, password)
        // The customer port must not reveal whether the password of another user is right.
        name = identified !== undefined && client.admits?.(identified) !== false ? identified : undefined
        return name !== undefined
      }
      const typed = accountOf(username)
      // Nor may failures there delay the logins of that user on the management port.
      const throttled =
        client.admits?.(typed) === false ? { name: `customer port ${typed}`, isAdministrator: false } : account(typed)
      await throttle.attempt(client.address, isRight, false, throttled)
      if (name === undefined) throw new ApiError('unauthenticated', 'The user name or the password is wrong.')
      const before = logins.accessId(name)
      // Before the second factor, whose code is valid only once.
      const replacement = await replacementFor(name, request)
      await secondFactor.require(name, request, client.origin)
      if (logins.accessId(name) !== before)
        throw new ApiError('unauthenticated', 'Your account was changed during this login. Log in again.')
      if (replacement !== undefined) await logins.changePassword(name, replacement)
      return begin(name, client)
    },

    /** The session that belongs to a cookie. Throws `unauthenticated`. */
    session(token: string | undefined): Session {
      const live = token === undefined ? undefined : sessions.find(token)
      if (live === undefined) throw new ApiError('unauthenticated', 'Your session has ended. Log in again.')
      return view(live)
    },

    logout(token: string | undefined): void {
      if (token !== undefined) sessions.end(token)
    },

    /** For accounts that are replaced by those of a cluster. */
    endSessions: endAll,

    /** For the console menu: lets `admin` log in with this password alone, and ends its sessions and personal tokens. */
    async resetPassword(password: string): Promise<void> {
      if (!(await accounts.exists())) throw new ApiError('setup_required', 'Set up this host in the browser first.')
      // The console is the way back into a broken host, so a check that cannot run does not close it.
      await ports.checkPassword('password', password, ADMINISTRATOR).catch((error: ApiError) => {
        if (error.code === 'invalid_request') throw error
      })
      // Before and after: a crash in between must not leave a session that outlives the old password.
      endAll()
      await accounts.changePassword(password)
      await secondFactor.reset(ADMINISTRATOR)
      endAll()
      await ports.revokePersonalTokens(ADMINISTRATOR)
      await security.enableAdminLogin()
    },

    /**
     * Ends all sessions of the user and starts a new one. Throws `forbidden` for a wrong current password,
     * `rate_limited`.
     */
    async changePassword(username: string, body: ChangePasswordRequest, client: Client): Promise<Login> {
      if (!logins.hasPassword(username)) {
        throw new ApiError('illegal_state', 'Your password is managed by your identity provider. Change it there.')
      }
      await confirmPassword(username, body.currentPassword, client)
      await ports.checkPassword('newPassword', body.newPassword, username)
      await logins.changePassword(username, body.newPassword)
      if (body.revokeTokens) await ports.revokePersonalTokens(username)
      return restart(username, client)
    },
  }
}

export type AuthService = ReturnType<typeof createAuthService>
