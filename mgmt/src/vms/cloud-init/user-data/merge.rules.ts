import { EXPRESSION } from './template.parse.ts'
import type { UserData } from './user-data.parse.ts'
import type { Entries, Value } from './yaml.parse.ts'

/** Adapts the form's cloud-config to a user's own, so that both take effect after cloud-init has merged them. */

export interface FormUser {
  [setting: string]: unknown
  name: string
  lock_passwd: boolean
  shell: string
  sudo: string
  ssh_authorized_keys?: readonly string[]
}
export type FormConfig = Record<string, unknown> & { users: [FormUser] }

/** Top-level keys that cloud-init applies to its default user. */
const FOR_DEFAULT_USER = ['password', 'ssh_authorized_keys', 'ssh_import_id']

const isSet = (value: Value | undefined): value is Value => value !== undefined && value.type !== 'null'
const textOf = (value: Value | undefined): string => (isSet(value) && 'text' in value ? value.text : '')
const entriesOf = (value: Value | undefined): Entries => (value?.type === 'map' ? value.entries : new Map())
const itemsOf = (value: Value | undefined): Value[] => (value?.type === 'list' ? value.items : value ? [value] : [])
/** cloud-init accepts "-" for "_" in the keys of a user. */
const field = (user: Entries | undefined, key: string) => user?.get(key) ?? user?.get(key.replaceAll('_', '-'))

/** The users by name. `users` may be a list, a mapping, or names with commas between them. */
function usersIn(users: Value | undefined): Map<string, Entries> {
  if (users?.type === 'map') return new Map([...users.entries].map(([name, user]) => [name, entriesOf(user)]))
  const named = itemsOf(users).flatMap((user): [string, Entries][] =>
    user.type === 'map'
      ? [[textOf(user.entries.get('name')) || 'default', user.entries]]
      : itemsOf(user).flatMap(names =>
          textOf(names)
            .split(',')
            .map((name): [string, Entries] => [name.trim(), new Map()]),
        ),
  )
  return new Map(named)
}

/** The users whose passwords `chpasswd` sets, in its current and in its deprecated form. */
function passwordOwners(chpasswd: Entries): string[] {
  const lines = itemsOf(chpasswd.get('list')).flatMap(each => textOf(each).split('\n'))
  const names = itemsOf(chpasswd.get('users')).map(user => textOf(entriesOf(user).get('name')))
  return [...names, ...lines.map(line => line.split(':', 1)[0]?.trim() ?? '')].filter(name => name !== '')
}

/** The image's settings for its default user take precedence over an entry of `users`, and only `user` overrides them. */
function asDefaultUser({ name, lock_passwd, shell, sudo }: FormUser, own: Entries | undefined) {
  const flag = (value: Value | undefined) => (isSet(value) ? /^(true|yes|on)$/i.test(textOf(value)) : undefined)
  const ownSudo = field(own, 'sudo')
  const rules = itemsOf(ownSudo).flatMap(rule => (rule.type === 'string' ? [rule.text] : []))
  return {
    name,
    gecos: textOf(field(own, 'gecos')),
    // Replaces the image's groups, which a user of the form does not get otherwise.
    groups: [],
    lock_passwd: flag(field(own, 'lock_passwd')) ?? lock_passwd,
    shell: textOf(field(own, 'shell')) || shell,
    sudo: ownSudo === undefined ? sudo : rules.length > 0 ? rules : null,
  }
}

/**
 * The form's `users` replaces that of the image, and with it the default user, which most examples of user data rely
 * on. The user of the form takes that role, unless the user data expects the image's own.
 */
function withDefaultUser(form: FormConfig, { settings, isPartlyKnown }: UserData): Record<string, unknown> {
  const [user] = form.users
  const users = usersIn(settings.get('users'))
  if (users.has('default') || isSet(settings.get('user'))) return form
  const isUnknown = (name: string) => name !== 'root' && name !== user.name && !users.has(name)
  const namesDefaultUser = entriesOf(settings.get('system_info')).has('default_user')
  if (namesDefaultUser || passwordOwners(entriesOf(settings.get('chpasswd'))).some(isUnknown))
    return { ...form, users: [user, 'default'] }
  const own = users.get(user.name)
  // Of two entries for one user, cloud-init keeps only the keys of the first.
  const keys = isSet(field(own, 'ssh_authorized_keys')) ? user.ssh_authorized_keys : undefined
  const isNeeded =
    isPartlyKnown ||
    keys !== undefined ||
    FOR_DEFAULT_USER.some(key => isSet(settings.get(key))) ||
    [...users.values()].some(each => isSet(field(each, 'ssh_redirect_user')))
  return isNeeded ? { ...form, user: asDefaultUser(user, own), ...(keys && { ssh_authorized_keys: keys }) } : form
}

/**
 * cloud-init joins only values of the same type, and otherwise keeps the first, even an empty one. `replaced` overwrites
 * such values of the user's before `added` is merged into them.
 */
export function mergePlan(
  form: FormConfig,
  own: UserData,
): { replaced: Record<string, unknown>; added: Record<string, unknown> } {
  const added = { ...withDefaultUser(form, own) }
  const replaced: Record<string, unknown> = {}
  for (const [key, value] of Object.entries(added))
    if (own.settings.get(key)?.type === 'null') replaced[key] = Array.isArray(value) ? [] : value
  const users = own.settings.get('users')
  if (users?.type === 'map') {
    const all = added.users as (FormUser | string)[]
    added.users = Object.fromEntries(all.map(each => (typeof each === 'string' ? [each, true] : [each.name, each])))
  } else if (users !== undefined && 'text' in users && !users.text.includes(EXPRESSION)) {
    replaced.users = users.type === 'string' ? [...usersIn(users).keys()].filter(name => name !== '') : []
  }
  return { replaced, added }
}
