import { UserDataError } from './problem.rules.ts'
import { type Entries, readYaml, type Value } from './yaml.parse.ts'

const COMMANDS = ['string', 'list', 'null'] as const

/** Keys that hold lists, with the types of their items. For one item of another type, cloud-init skips the whole list. */
const LISTS: Readonly<Record<string, readonly Value['type'][] | undefined>> = {
  packages: undefined,
  mounts: undefined,
  runcmd: COMMANDS,
  bootcmd: COMMANDS,
  write_files: ['map'],
  ssh_authorized_keys: ['string'],
}

function checkItems(key: string, items: readonly Value[], types: readonly Value['type'][] | undefined): void {
  const wrong = types && items.find(({ type }) => !types.includes(type))
  if (wrong === undefined) return
  const advice =
    wrong.type === 'null'
      ? 'is empty. Remove it.'
      : wrong.type === 'map'
        ? 'contains ": ", which YAML reads as a key and a value. Put the whole item in quotes.'
        : key === 'write_files'
          ? 'needs keys such as "path:" and "content:".'
          : `is read as a ${wrong.type}. Put it in quotes.`
  throw new UserDataError(wrong.line, `this item of "${key}" ${advice}`)
}

function checkUsers(users: Value): void {
  if (users.type === 'list') checkItems('users', users.items, ['string', 'list', 'map'])
  if (users.type !== 'map') return
  const wrong = [...users.entries].find(([key, { type }]) => type === 'null' || type === 'list' || key === 'name')
  if (wrong !== undefined) throw new UserDataError(wrong[1].line, 'begin each user with "- name: ".')
}

/** Throws `UserDataError` for settings that cloud-init would drop. */
export function checkSettings(settings: Entries): void {
  for (const [key, value] of settings) {
    if (value.type === 'null') continue
    if (key === 'users') checkUsers(value)
    if (!Object.hasOwn(LISTS, key)) continue
    if (value.type !== 'list')
      throw new UserDataError(value.line, `"${key}" has to be a list, with "- " before each item.`)
    checkItems(key, value.items, LISTS[key])
  }
}

/** The top-level keys of cloud-config. Throws `UserDataError` when the text is none. */
export function readSettings(text: string, options?: { uniqueKeys: boolean }): Entries {
  const root = readYaml(text, options)
  if (root.type === 'null') return new Map()
  // Commands that contain ": " are valid YAML too.
  if (root.type !== 'map' || (root.entries.size > 0 && [...root.entries.keys()].every(key => /\s/.test(key)))) {
    const advice = 'begin with a key of cloud-config, such as "packages:". A script needs #! in its first line.'
    throw new UserDataError(root.line, advice)
  }
  const { entries } = root
  const ignition = entries.get('ignition') ?? (entries.has('version') ? entries.get('variant') : undefined)
  if (ignition !== undefined)
    throw new UserDataError(ignition.line, 'Ignition cannot read this configuration. Convert it to JSON with Butane.')
  for (const [key, { line }] of entries)
    if (/^\s/.test(key)) throw new UserDataError(line, 'this line is indented with non-breaking spaces. Retype them.')
  return entries
}
