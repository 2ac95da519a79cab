import { ApiError } from '../core/api/errors.ts'
import type { AccountStore } from './account.ts'
import type { ChangePasswordRequest, LoginRequest, Session, SetupRequest, SetupStatus } from './auth.schema.ts'
import type { Logins } from './logins.ts'
import { type LiveSession, SESSION_COOKIE, type SessionStore } from './sessions.ts'
import { sameSetupCode } from './setup-code.ts'
import type { Throttle } from './throttle.ts'
import { ADMINISTRATOR, plainName } from './user.rules.ts'

export interface AuthPorts {
  version: string
  hostName(): string
  setHostName(name: string): Promise<void>
  /** Name of the single sign-on provider. */
  singleSignOn(): string | null
  /** The code on the console; undefined when setup is done. */
  setupCode(): string | undefined
  /** Called once, after the administrator's account was created. */
  setupDone(): Promise<void>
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
  ports: AuthPorts,
) {
  const view = (live: LiveSession): Session => ({
    username: live.username,
    role: live.role,
    csrfToken: live.csrfToken,
    hasPassword: logins.hasPassword(live.username),
    expiresAt: new Date(live.expiresAt).toISOString(),
    hostName: ports.hostName(),
    version: ports.version,
  })
  const endAll = () => sessions.endAllOf(ADMINISTRATOR)
  // The first version neither stores nor checks the password that a session began with.
  accounts.onNewPassword(endAll)
  /** False also when another password was set while this one was being verified. */
  const isPassword = async (username: string, password: string, address: string): Promise<boolean> => {
    const before = logins.accessId(username)
    const right = await throttle.attempt(address, () => logins.verify(username, password), false, username)
    return right && logins.accessId(username) === before
  }
  const begin = (username: string): Login => {
    const role = logins.roleOf(username)
    if (role === undefined) throw new ApiError('forbidden', 'This user is disabled. Ask an administrator.')
    const { token, session } = sessions.create(username, role)
    return { session: view(session), cookie: sessionCookie(token, session.expiresAt) }
  }

  return {
    setupDone: (): Promise<boolean> => accounts.exists(),
    /** For a user who has been identified. Throws `forbidden` when the user is disabled. */
    begin,
    sshKeys: logins.sshKeys,
    rememberSshKeys: logins.rememberSshKeys,

    async setupStatus(): Promise<SetupStatus> {
      const { hostName, version, singleSignOn } = ports
      return { required: !(await accounts.exists()), hostName: hostName(), version, singleSignOn: singleSignOn() }
    },

    /** Creates the administrator's account and logs in. Throws `illegal_state`, `forbidden`, `rate_limited`. */
    async setup({ setupCode, password, hostName }: SetupRequest, address: string): Promise<Login> {
      if (await accounts.exists()) throw new ApiError('illegal_state', 'This host is already set up. Log in instead.')
      const code = ports.setupCode()
      const isRight = async () => code !== undefined && sameSetupCode(setupCode, code)
      const right = await throttle.attempt(address, isRight, true)
      if (!right) {
        throw new ApiError('forbidden', "The setup code is wrong. It is shown on the host's screen and serial console.")
      }
      await accounts.create(password)
      await ports.setupDone()
      await ports.setHostName(hostName)
      return begin(ADMINISTRATOR)
    },

    /** Throws `unauthenticated`, `setup_required`, `rate_limited`, `forbidden` for a user who is disabled. */
    async login(request: LoginRequest, address: string): Promise<Login> {
      const [username, password] = [plainName(request.username), request.password]
      if (!(await accounts.exists())) throw new ApiError('setup_required', 'Set up this host first.')
      if (!(await isPassword(username, password, address)))
        throw new ApiError('unauthenticated', 'The user name or the password is wrong.')
      return begin(username)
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

    /** Sets the password without asking for the current one, for the console menu. Ends all sessions. */
    async resetPassword(password: string): Promise<void> {
      if (!(await accounts.exists())) throw new ApiError('setup_required', 'Set up this host in the browser first.')
      // Before and after: a crash in between must not leave a session that outlives the old password.
      endAll()
      await accounts.changePassword(password)
      endAll()
    },

    /**
     * Ends all sessions of the user and starts a new one. Throws `forbidden` for a wrong current password,
     * `rate_limited`.
     */
    async changePassword(username: string, body: ChangePasswordRequest, address: string): Promise<Login> {
      if (!logins.hasPassword(username)) {
        throw new ApiError('illegal_state', 'Your password is managed by your identity provider. Change it there.')
      }
      if (!(await isPassword(username, body.currentPassword, address)))
        throw new ApiError('forbidden', 'The current password is wrong.')
      await logins.changePassword(username, body.newPassword)
      sessions.endAllOf(username)
      return begin(username)
    },
  }
}

export type AuthService = ReturnType<typeof createAuthService>
