import { CLOUD_INIT_LIMITS } from '../../../model/guest/cloud-init.rules.ts'
import { readSshKeys } from '../../../model/guest/ssh-key.rules.ts'
import { checkSettings, readSettings } from './cloud-config.parse.ts'
import { refuseNetworkSettings } from './network.parse.ts'
import { ARCHIVE, CLOUD_CONFIG, type Part, partsOf, SCRIPT, TEMPLATE } from './parts.parse.ts'
import { attempt, UserDataError } from './problem.rules.ts'
import { EXPRESSION, outlineOf } from './template.parse.ts'
import { type Entries, readYaml, type Value } from './yaml.parse.ts'

/** What is known about a user's own user data before the guest reads it. */
export interface UserData {
  parts: Part[]
  /** The top-level keys of its cloud-config, after later parts have replaced those of earlier ones. */
  settings: Entries
  /** It may have further settings, which the guest downloads, unpacks or renders. */
  isPartlyKnown: boolean
  /** Why cloud-init would not understand it, with the line. */
  problem: string | undefined
}

const OPAQUE = /^text\/(x-include|cloud-config-jsonp)|^application\//
const HANDLED = /^text\/(x-shellscript(-per-(boot|instance|once))?|cloud-boothook|part-handler)$/

/** Values that the guest renders cannot be checked. */
const isRendered = (value: Value): boolean => 'text' in value && value.text.includes(EXPRESSION)

function templateSettings(template: string): Entries | undefined {
  if (!/^## template: jinja\n/.test(template))
    throw new UserDataError(1, 'a template has to begin with "## template: jinja".')
  const { text, hasStatements } = outlineOf(template)
  if (/^.*\n\s*(#!|#cloud-boothook)/.test(text)) return new Map()
  const settings = attempt(() => readSettings(text, { uniqueKeys: !hasStatements }))
  if (settings instanceof UserDataError) {
    // Branches, and expressions that stand for whole lines, are only valid YAML once they are rendered.
    if (hasStatements || new RegExp(`^ *${EXPRESSION}`, 'm').test(text)) return undefined
    throw settings
  }
  refuseNetworkSettings(settings)
  const known = [...settings].filter(([, value]) => !isRendered(value))
  const literal = known.map(([key, value]): [string, Value] => [
    key,
    value.type === 'list' ? { ...value, items: value.items.filter(item => !isRendered(item)) } : value,
  ])
  checkSettings(new Map(literal))
  return settings
}

/** A part of an archive is text, or has its text under `content`. Without a type or a header, it is cloud-config. */
function checkArchived(item: Value): void {
  const content = item.type === 'map' ? item.entries.get('content') : item
  const type = item.type === 'map' ? item.entries.get('type') : undefined
  if (content?.type !== 'string') return
  const isCloudConfig =
    type?.type === 'string' ? type.text === CLOUD_CONFIG : !/^\s*#(!|include|cloud-boothook|part-)/.test(content.text)
  const settings = isCloudConfig ? attempt(() => readSettings(content.text)) : undefined
  if (settings instanceof Map) refuseNetworkSettings(settings, content.line)
}

/** Undefined when only the guest can know them. Throws `UserDataError`. */
function settingsOf({ type, content }: Part, hasHandler: boolean): Entries | undefined {
  if (typeof content !== 'string' || OPAQUE.test(type)) return undefined
  if (type === TEMPLATE) return templateSettings(content)
  if (type === ARCHIVE) {
    const archive = readYaml(content)
    if (archive.type !== 'list') throw new UserDataError(archive.line, 'an archive is a list of parts.')
    for (const item of archive.items) checkArchived(item)
    return undefined
  }
  if (type === CLOUD_CONFIG) {
    const settings = readSettings(content)
    refuseNetworkSettings(settings)
    checkSettings(settings)
    return settings
  }
  if (type.startsWith(SCRIPT) && !content.startsWith('#!') && content !== '')
    throw new UserDataError(1, 'a script has to begin with #!, such as #!/bin/sh.')
  if (!HANDLED.test(type) && !hasHandler) throw new UserDataError(1, `cloud-init ignores parts of the type ${type}.`)
  return new Map()
}

/** Never throws: what an earlier version stored is passed on to the guest, even if it would be refused now. */
export function readUserData(text: string): UserData {
  const found: UserData = { parts: [], settings: new Map(), isPartlyKnown: false, problem: undefined }
  if (text.length > CLOUD_INIT_LIMITS.userData) return { ...found, problem: 'Use 64 KiB or less.' }
  const parts = attempt(() => partsOf(text))
  if (parts instanceof UserDataError) {
    const asTyped = { type: CLOUD_CONFIG, headers: [], content: text, locate: (line: number) => `Line ${line}` }
    return { ...found, parts: [asTyped], problem: `${asTyped.locate(parts.line)}: ${parts.message}` }
  }
  const hasHandler = parts.some(({ type }) => type === 'text/part-handler')
  for (const part of parts) {
    const settings = attempt(() => settingsOf(part, hasHandler))
    if (settings instanceof UserDataError) found.problem ??= `${part.locate(settings.line)}: ${settings.message}`
    else if (settings === undefined) found.isPartlyKnown = true
    else addSettings(found.settings, settings, part)
  }
  return { ...found, parts }
}

/** A part replaces the keys of those before it, unless it asks to be merged with them. */
function addSettings(all: Entries, settings: Entries, { headers }: Part): void {
  const isMerged = settings.has('merge_how') || settings.has('merge_type') || /merge-type:/i.test(headers.join())
  for (const [key, value] of settings) {
    const before = isMerged ? all.get(key) : undefined
    if (before?.type === 'list' && value.type === 'list')
      all.set(key, { ...before, items: [...before.items, ...value.items] })
    else all.set(key, before ?? value)
  }
}

export const userDataProblem = (text: string): string | undefined => readUserData(text).problem

/** Why an SSH key in the settings will not work. The rest of them does, so this is no reason to refuse them. */
export function keyWarning({ settings }: UserData): string | undefined {
  const users = settings.get('users')
  const owners = [settings.get('user'), ...(users?.type === 'list' ? users.items : [])]
  const lists = [settings, ...owners.flatMap(owner => (owner?.type === 'map' ? [owner.entries] : []))].map(
    entries => entries.get('ssh_authorized_keys') ?? entries.get('ssh-authorized-keys'),
  )
  for (const key of lists.flatMap(list => (list?.type === 'list' ? list.items : []))) {
    if (key.type !== 'string' || isRendered(key)) continue
    const { problem } = readSshKeys(key.text)
    if (problem !== undefined) return `An SSH key in the user data will not work. ${problem}`
  }
  return undefined
}

const CREDENTIALS = ['password', 'chpasswd', 'ssh_authorized_keys', 'ssh_import_id', 'user', 'users']

/** False when it certainly sets no password and no key. Commands and files may do anything. */
export const mayGrantAccess = ({ parts, settings, isPartlyKnown }: UserData): boolean =>
  isPartlyKnown ||
  parts.some(({ content }) => typeof content === 'string' && /passwd|authorized.keys|ssh.import.id/.test(content)) ||
  CREDENTIALS.some(key => (settings.get(key)?.type ?? 'null') !== 'null')
