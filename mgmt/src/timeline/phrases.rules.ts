import { PHRASES } from './actions.rules.ts'
import type { FieldChange } from './timeline.schema.ts'

const IRREGULAR: Readonly<Record<string, string>> = {
  admit: 'admitted',
  bind: 'bound',
  cancel: 'cancelled',
  choose: 'chose',
  cut: 'cut',
  enrol: 'enrolled',
  format: 'formatted',
  forget: 'forgot',
  freeze: 'froze',
  log: 'logged',
  make: 'made',
  read: 'read',
  rescan: 'rescanned',
  reset: 'reset',
  run: 'ran',
  send: 'sent',
  set: 'set',
  shut: 'shut',
  stop: 'stopped',
  take: 'took',
  transfer: 'transferred',
  undo: 'undid',
  write: 'wrote',
}

/** Titles of tasks that do not begin with a verb. */
const TITLES: Readonly<Record<string, string>> = {
  'Support bundle of': 'Create a support bundle of',
  'Boot test of': 'Test-boot',
}

export function inThePast(phrase: string): string {
  return phrase.replace(/^\S+/, verb => {
    if (Object.hasOwn(IRREGULAR, verb)) return IRREGULAR[verb] ?? verb
    return /[^aeiou]y$/.test(verb) ? `${verb.slice(0, -1)}ied` : `${verb.replace(/e$/, '')}ed`
  })
}

export function phraseOfTitle(title: string): string {
  const [start = '', verb = ''] = Object.entries(TITLES).find(([each]) => title.startsWith(each)) ?? []
  return (verb + title.slice(start.length)).replace(/^./, letter => letter.toLowerCase())
}

const words = (name: string) =>
  name
    .replace('placement-rule', 'affinity-rule')
    .replaceAll('-', ' ')
    .replace(/\b(vm|vpn)\b/g, short => short.toUpperCase())
    .replace('nvme', 'NVMe')
    .replace('vmware', 'VMware')

/** Updates that users think of as actions of their own. */
function phraseOfUpdate([change, ...others]: readonly FieldChange[]): string | undefined {
  if (change === undefined || others.length > 0) return undefined
  const { field, from, to } = change
  if (field === 'name' && from !== null) return `rename ${from} to ${to}`
  if (field === 'template') return to === 'true' ? 'convert {} to a template' : 'convert the template {} to a VM'
  return undefined
}

/** The phrase for an action that creates, updates or deletes a resource. */
export function phraseOfEdit(action: string, name: string | undefined): string | undefined {
  const [, kind, verb] = /^([\w-]+)\.(create|update|delete)$/.exec(action) ?? []
  if (kind === undefined) return undefined
  const noun = words(kind)
  const indefinite = `${/^([aeio]|up|NV)/.test(noun) ? 'an' : 'a'} ${noun}`
  if (verb !== 'update') return `${verb} ${name === undefined ? indefinite : `the ${noun} {}`}`
  return `change ${name === undefined ? indefinite : kind === 'vm' ? '{}' : `the ${noun} {}`}`
}

/** "convert shop-1 to a template". `name` is undefined when the object is not known. */
export function phraseOfAction(action: string, name: string | undefined, changes: readonly FieldChange[]): string {
  const plain = action.replace(/\.dry-run$/, '')
  const special = plain.endsWith('.update') && name !== undefined ? phraseOfUpdate(changes) : undefined
  // The records of an earlier version can have an action that no longer exists.
  const phrase = special ?? PHRASES[plain] ?? phraseOfEdit(plain, name) ?? `request "${plain}" {}`
  const unnamed = /^vm\./.test(plain) ? 'a VM' : /^(host|cluster|update|support|console)/.test(plain) ? 'a host' : ''
  const named = phrase.replace('{}', () => name ?? unnamed).trim()
  return plain === action ? named : `preview a request to ${named}`
}
