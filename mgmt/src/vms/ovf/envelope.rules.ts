import { ApiError } from '../../core/api/errors.ts'
import { type El, elements, find, parseXml, text } from '../../core/lib/xml.ts'
import { tooLarge } from '../../storage/content/exported-vm.rules.ts'
import { MAX_DESCRIPTOR_BYTES } from '../../storage/content/text.rules.ts'
import { refused, short } from '../import/source.rules.ts'

/** Parses the XML of an OVF into one form, whatever its version and prefixes. */

/** Several times as many as the largest appliances have, with all their translations. */
const MAX_TAGS = 100_000

const local = (name: string) => name.slice(name.indexOf(':') + 1)
const isStandard = (name: string) => !name.includes(':') || name.startsWith('ovf:')

/** Prefixes are arbitrary, so the name after them counts; `ovf:id` wins over a vendor's `id`. */
function plain({ name, attributes, children }: El): El {
  const given = Object.entries(attributes).filter(([key]) => !key.startsWith('xmlns:'))
  const ordered = [...given.filter(([key]) => !isStandard(key)), ...given.filter(([key]) => isStandard(key))]
  const own = Object.fromEntries(ordered.map(([key, value]) => [local(key), value]))
  // OVF 0.9 and oVirt write `<Section xsi:type="ovf:DiskSection_Type">` for `<DiskSection>`.
  const isTyped = /^(Section|Content)$/.test(local(name)) && own.type?.endsWith('_Type')
  return {
    name: isTyped ? local(own.type ?? '').slice(0, -'_Type'.length) : local(name),
    attributes: own,
    children: children.map(child => (typeof child === 'string' ? child : plain(child))),
  }
}

const ENDS = { '<!--': '-->', '<![CDATA[': ']]>' } as const

/** Licence texts and comments may contain anything, including text that looks like an entity or a DOCTYPE. */
function withoutLiterals(xml: string): string {
  const start = /<!--|<!\[CDATA\[/g
  const parts: string[] = []
  let at = 0
  for (let found = start.exec(xml); found !== null; found = start.exec(xml)) {
    const end = xml.indexOf(ENDS[found[0] as keyof typeof ENDS], start.lastIndex)
    if (end === -1) break
    const content = found[0] === '<!--' ? '' : xml.slice(start.lastIndex, end)
    parts.push(xml.slice(at, found.index), content.replaceAll('&', '&amp;').replaceAll('<', '&lt;'))
    at = end + 3
    start.lastIndex = at
  }
  return parts.join('') + xml.slice(at)
}

function hasTooManyTags(xml: string): boolean {
  let count = 0
  for (let at = xml.indexOf('<'); at !== -1 && count <= MAX_TAGS; at = xml.indexOf('<', at + 1)) count++
  return count > MAX_TAGS
}

function parsed(xml: string): El {
  try {
    return plain(parseXml(xml))
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new ApiError('verification_failed', `This OVF cannot be read: ${short(reason, 200)}.`, { cause })
  }
}

export function readEnvelope(source: string): El {
  if (source.length > MAX_DESCRIPTOR_BYTES) throw refused(tooLarge('This OVF'))
  if (hasTooManyTags(source)) throw refused(`This OVF has more than ${MAX_TAGS} tags, too many for one VM.`)
  // Some exporters pad the file with zero bytes. A byte order mark counts as white space.
  const xml = withoutLiterals(source.replaceAll('\0', '')).trim()
  const envelope = parsed(xml)
  if (envelope.name !== 'Envelope') throw refused('This is not an OVF: its root element is not an Envelope.')
  // The parser closes open elements at the end, so it does not notice that devices are missing.
  const isEmpty = envelope.children.length === 0
  if (!isEmpty && !/<\/([\w.-]{1,64}:)?Envelope\s{0,64}>/.test(xml))
    throw refused('This OVF is truncated. Copy it again.')
  return envelope
}

/** All elements of this name below `parent`, at any depth. */
export function descendants(parent: El, name: string, found: El[] = []): El[] {
  for (const child of elements(parent)) {
    if (child.name === name) found.push(child)
    descendants(child, name, found)
  }
  return found
}

/** The text at `path`; undefined when it is empty. */
export const textAt = (parent: El | undefined, ...path: string[]): string | undefined =>
  text(find(parent, ...path))?.trim() || undefined

export const isTrue = (value: string | undefined): boolean => /^(true|1)$/i.test(value?.trim() ?? '')
