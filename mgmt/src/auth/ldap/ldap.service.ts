import type { Logger } from 'pino'
import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import type { Store } from '../../core/store/store.ts'
import { admit, endSessionsOf, suspend } from '../admission.ts'
import { checkCa } from '../check-ca.ts'
import { type ExternalUser, roleOfGroups, rolesAtRisk } from '../external.rules.ts'
import { type SettingsStore, settingsStore } from '../settings.store.ts'
import type { UserStore } from '../user.store.ts'
import type { Directory, Group, OnServer } from './directory.ts'
import {
  type LdapConfig,
  LdapRecord,
  type LdapSettings,
  type LdapUpdate,
  type LdapUser,
  NO_LDAP,
} from './ldap.schema.ts'
import { parseFilter } from './searches.ts'

/** The ids of entries are globally unique, so users keep their records when the servers are replaced. */
const ISSUER = 'ldap'
const ORIGIN = ['type', 'servers', 'baseDn', 'groupBaseDn', 'userFilter'] as const

const ldapRecord = defineRecord({
  key: 'settings/ldap',
  schema: LdapRecord,
  secrets: { bindPassword: 'ldap-password' },
  scope: 'installation',
})
export const ldapStore = (store: Store) => settingsStore(store, ldapRecord, NO_LDAP)

const viewOf = ({ bindPassword, ...config }: LdapConfig): LdapSettings => ({
  ...config,
  hasBindPassword: bindPassword !== null,
})

/** A rule names a group or its DN. A group whose name looks like the DN of another must not get its role. */
const aliasesOf = (groups: Group[]): string[] => [
  ...groups.flatMap(({ names }) => names).filter(name => !name.includes('=')),
  ...groups.map(({ dn }) => dn),
]

const admissionBy = (rules: LdapConfig) => ({ source: 'ldap', rules, settings: 'Settings → LDAP' }) as const

/** Another server must not get the stored password. */
const keepsPassword = (current: LdapConfig, { servers, ca, bindDn }: Omit<LdapConfig, 'bindPassword'>) =>
  bindDn === current.bindDn && ca === current.ca && servers.every(server => current.servers.includes(server))

function checkFilter(userFilter: string): void {
  try {
    parseFilter(userFilter)
  } catch (error) {
    const reason = error instanceof Error ? error.message : error
    throw invalidField('userFilter', `Enter a filter such as (objectClass=person). This one is not valid: ${reason}`)
  }
}

/** Every server has to work, or a mistake in the second would only show when the first fails. */
async function checkServers(onServer: OnServer, config: LdapConfig): Promise<void> {
  if (config.bindDn !== '' && config.bindPassword === null)
    throw invalidField('bindPassword', 'Enter the password of the bind account.')
  for (const server of config.servers) {
    await onServer(server, config, async directory => {
      for (const field of ['baseDn', 'groupBaseDn'] as const) {
        if (config[field] !== '' && !(await directory.exists(config[field])))
          throw invalidField(field, `${config[field]} does not exist on ${server}, or the bind account cannot read it.`)
      }
    }).catch((error: ApiError) => {
      throw error.code === 'unavailable' ? new ApiError('verification_failed', error.message, { cause: error }) : error
    })
  }
}

/** Logs users in with their password in an LDAP directory. */
export function createLdapService(
  store: SettingsStore<LdapConfig>,
  users: UserStore,
  onServer: OnServer,
  { log }: { log: Logger },
) {
  /** Runs `work` on the first server that works. */
  async function onAnyServer<T>(config: LdapConfig, work: (directory: Directory) => Promise<T>): Promise<T> {
    const reasons: string[] = []
    for (const server of config.servers) {
      try {
        return await onServer(server, config, work)
      } catch (error) {
        if (!(error instanceof ApiError && error.code === 'unavailable')) throw error
        reasons.push(error.message)
      }
    }
    throw new ApiError('unavailable', reasons.join(' '))
  }
  /** Callers who are not logged in learn nothing about the servers. */
  const unreachable = (err: unknown): never => {
    log.warn({ err }, 'the LDAP directory cannot be used')
    throw new ApiError(
      'unavailable',
      'The directory is not available. Log in as a local user, and look up your name under Settings → LDAP.',
    )
  }

  return {
    async settings(): Promise<{ settings: LdapSettings; revision: number }> {
      const { config, revision } = await store.get()
      return { settings: viewOf(config), revision }
    },

    async change(
      { bindPassword, userFilter, loginAttribute, ...rest }: LdapUpdate,
      revision: number,
    ): Promise<LdapSettings> {
      if (userFilter) checkFilter(userFilter)
      const update = { ...rest, ...(userFilter && { userFilter }), ...(loginAttribute && { loginAttribute }) }
      const { config: current } = await store.get()
      const kept = keepsPassword(current, update) ? current.bindPassword : null
      const next: LdapConfig = { ...update, bindPassword: bindPassword === '' ? null : (bindPassword ?? kept) }
      checkCa(next.ca)
      if (next.enabled) {
        await checkServers(onServer, next)
        // First: a crash in between must not leave a session that the new settings do not allow.
        await endSessionsOf(users, ISSUER, rolesAtRisk(current, next, ORIGIN))
      }
      await store.put(next, revision)
      return viewOf(next)
    },

    /** What a login of this user would result in. */
    async lookUp(typed: string): Promise<LdapUser> {
      const config = store.current()
      if (!config.enabled) throw new ApiError('illegal_state', 'LDAP is off. Save its settings first.')
      return await onAnyServer(config, async directory => {
        const user = await directory.userNamed(typed)
        if (user === undefined)
          throw new ApiError(
            'not_found',
            `No user below ${config.baseDn} is named "${typed}"${config.userFilter ? ' and matches the user filter' : ''}, or several are.`,
          )
        const groups = await directory.groupsOf(user)
        const role = user.isDisabled ? null : (roleOfGroups(aliasesOf(groups), config) ?? null)
        return { dn: user.dn, fullName: user.fullName, groups: groups.map(({ dn }) => dn), role }
      })
    },

    async logIn(typed: string, password: string): Promise<string | undefined> {
      const config = store.current()
      if (!config.enabled || typed === '') return undefined
      const user = await onAnyServer(config, async directory => {
        const found = await directory.userNamed(typed)
        if (found === undefined || found.isDisabled) return undefined
        // Before the bind, because users often cannot read groups themselves.
        const groups = aliasesOf(await directory.groupsOf(found))
        return (await directory.binds(found.dn, password)) ? { ...found, issuer: ISSUER, groups } : undefined
      }).catch(unreachable)
      if (user === undefined) return undefined
      const latest = store.current()
      if (!latest.enabled || rolesAtRisk(config, latest, ORIGIN).length > 0)
        throw new ApiError('forbidden', 'The LDAP settings were changed during this login. Log in again.')
      return await admit(users, user, admissionBy(latest))
    },

    isOn: (): boolean => store.current().enabled,
    onChange: store.onChange,

    /** Gives these users the role and the groups that a login would, and suspends those who could not log in. */
    async refresh(names: ReadonlySet<string>): Promise<void> {
      const config = store.current()
      const subjects = users
        .list()
        .flatMap(([name, { external }]) =>
          names.has(name) && external?.source === 'ldap' ? { name, ...external } : [],
        )
      if (subjects.length === 0) return
      const entries = await onAnyServer(config, async directory => {
        const found = new Map<string, ExternalUser>()
        for (const { subject } of subjects) {
          const user = await directory.userWithSubject(subject)
          if (user === undefined || user.isDisabled) continue
          found.set(subject, { ...user, issuer: ISSUER, groups: aliasesOf(await directory.groupsOf(user)) })
        }
        return found
      })
      for (const { name, subject } of subjects) {
        const [user, entry] = [users.find(name), entries.get(subject)]
        // Other settings cause another run, and a user who was deleted must not come back.
        if (store.current() !== config || user?.external?.subject !== subject) continue
        if (entry && roleOfGroups(entry.groups, config)) await admit(users, entry, admissionBy(config))
        else if (!user.isSuspended) await suspend(users, name)
      }
    },

    async verify(subject: string, password: string): Promise<boolean> {
      const config = store.current()
      return await onAnyServer(config, async directory => {
        const user = await directory.userWithSubject(subject)
        return user !== undefined && (await directory.binds(user.dn, password))
      }).catch(unreachable)
    },
  }
}

export type LdapService = ReturnType<typeof createLdapService>
