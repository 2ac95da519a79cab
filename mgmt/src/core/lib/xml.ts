import { XMLParser } from 'fast-xml-parser'

/** An XML element with resolved entities and without white space between elements. */
export interface El {
  name: string
  attributes: Record<string, string>
  children: (El | string)[]
}

/** Creates an element. Null attributes and children are left out. */
export function el(
  name: string,
  attributes: Record<string, string | number | null> = {},
  ...children: (El | string | null)[]
): El {
  const given = Object.entries(attributes).flatMap(([key, value]) => (value === null ? [] : [[key, String(value)]]))
  return { name, attributes: Object.fromEntries(given), children: children.filter(child => child !== null) }
}

export const elements = (parent: El | undefined, name?: string): El[] =>
  (parent?.children ?? []).filter(
    (child): child is El => typeof child !== 'string' && (name ?? child.name) === child.name,
  )

/** The first element at `path`. */
export function find(parent: El | undefined, ...path: string[]): El | undefined {
  return path.reduce<El | undefined>((at, name) => elements(at, name)[0], parent)
}

export const attribute = (element: El | undefined, name: string): string | undefined => element?.attributes[name]

export const text = (element: El | undefined): string | undefined =>
  element?.children.filter(child => typeof child === 'string').join('')

/** Replaces all child elements of the same name by `child`, at the position of the first one or at the end. */
export function put(parent: El, child: El): void {
  const at = parent.children.findIndex(each => typeof each !== 'string' && each.name === child.name)
  remove(parent, each => each.name === child.name)
  parent.children.splice(at === -1 ? parent.children.length : at, 0, child)
}

/** Removes the child elements for which `which` is true. */
export function remove(parent: El, which: (child: El) => boolean): void {
  parent.children = parent.children.filter(child => typeof child === 'string' || !which(child))
}

const ENTITIES: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

function resolveEntities(raw: string): string {
  return raw.replace(/&(#x[0-9a-fA-F]+|#\d+|\w+);/g, (whole, name: string) => {
    if (name.startsWith('#x')) return String.fromCodePoint(Number.parseInt(name.slice(2), 16))
    if (name.startsWith('#')) return String.fromCodePoint(Number(name.slice(1)))
    const known = ENTITIES[name]
    if (known === undefined) throw new Error(`XML with the unknown entity ${whole}`)
    return known
  })
}

const escapeText = (raw: string): string =>
  raw
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&apos;')

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: '',
  parseTagValue: false,
  parseAttributeValue: false,
  processEntities: false,
  ignoreDeclaration: true,
  ignorePiTags: true,
  // Each backing file of a disk is nested in the one before it. This is the limit of libvirt's own parser.
  maxNestedTags: 256,
})

/** Output of fast-xml-parser with `preserveOrder`: an object per node, with its name as a key next to `:@`. */
type Raw = Record<string, unknown>

function fromRaw(node: Raw): El | string {
  const name = Object.keys(node).find(key => key !== ':@') ?? ''
  const content = node[name]
  if (name === '#text') return resolveEntities(String(content))
  const attributes = Object.entries((node[':@'] ?? {}) as Raw).map(([key, value]) => [
    key,
    resolveEntities(String(value)),
  ])
  // The parser documents this structure: an array of nodes in each element.
  return { name, attributes: Object.fromEntries(attributes), children: (content as Raw[]).map(fromRaw) }
}

/** Parses a document and returns its root element. A DOCTYPE is rejected, because it can define entities. */
export function parseXml(xml: string): El {
  if (/<!DOCTYPE/i.test(xml)) throw new Error('XML with a DOCTYPE')
  const nodes: Raw[] = parser.parse(xml)
  const root = nodes.map(fromRaw).find(node => typeof node !== 'string')
  if (root === undefined || typeof root === 'string') throw new Error('XML without an element')
  return root
}

/** Formats an element, one per line; text stays on the line of its element. */
export function writeXml(element: El, indent = ''): string {
  const attributes = Object.entries(element.attributes).map(([key, value]) => ` ${key}="${escapeText(value)}"`)
  const open = `${indent}<${element.name}${attributes.join('')}`
  if (element.children.length === 0) return `${open}/>\n`
  const inner = element.children.map(child =>
    typeof child === 'string' ? escapeText(child) : writeXml(child, `${indent}  `),
  )
  const hasElements = element.children.some(child => typeof child !== 'string')
  return hasElements
    ? `${open}>\n${inner.join('')}${indent}</${element.name}>\n`
    : `${open}>${inner.join('')}</${element.name}>\n`
}
