import type { WebhookTemplate } from '../../model/alerts/channel.schema.ts'

/** The headers and the body template of a webhook. Pure, and shared with the UI. */

export const PLACEHOLDERS = ['subject', 'text', 'severity', 'url', 'source', 'sender', 'id'] as const
export type Placeholder = (typeof PLACEHOLDERS)[number]

const PLACEHOLDER = /\{\{\s*([^{}"]*?)\s*\}\}/g
const isPlaceholder = (name: string): name is Placeholder => PLACEHOLDERS.some(known => known === name)

export const BODY_FORMATS: Record<WebhookTemplate['format'], { contentType: string; escape(text: string): string }> = {
  json: { contentType: 'application/json', escape: text => JSON.stringify(text).slice(1, -1) },
  form: { contentType: 'application/x-www-form-urlencoded', escape: text => encodeURIComponent(text.toWellFormed()) },
  xml: { contentType: 'application/xml', escape: text => text.replace(/[<>&"']/g, char => `&#${char.charCodeAt(0)};`) },
  text: { contentType: 'text/plain; charset=utf-8', escape: text => text },
}

/** Replaces placeholders in one pass, so that a value which looks like one stays text. */
export const renderTemplate = ({ format, body }: WebhookTemplate, valueFor: (name: Placeholder) => string): string =>
  body.replace(PLACEHOLDER, (whole, name) =>
    isPlaceholder(name) ? BODY_FORMATS[format].escape(valueFor(name)) : whole,
  )

export function templateProblem(template: WebhookTemplate): string | undefined {
  const unknown = [...template.body.matchAll(PLACEHOLDER)].find(([, name = '']) => !isPlaceholder(name))
  if (unknown !== undefined) return `${unknown[0]} is not a placeholder. Use ${PLACEHOLDERS.join(', ')}.`
  try {
    // This value is valid only inside a string, where no value can change the structure.
    if (template.format === 'json') JSON.parse(renderTemplate(template, () => 'x'))
    return undefined
  } catch {
    return 'The body is not valid JSON. Put each placeholder inside quotation marks, as in {"title": "{{subject}}"}.'
  }
}

const HEADER = /^([\w!#$%&'*+.^`|~-]+)[ \t]*:[ \t]*([\t\x20-\x7e]+)$/
const RESERVED_HEADER = /^(host|connection|content-length|transfer-encoding|upgrade|expect|proxy-.*|webhook-.*)$/

/** Reads one `Name: value` from each line. A problem never repeats a value, which may be a credential. */
export function parseHeaders(text = ''): { headers: Record<string, string> } | { problem: string } {
  const headers = new Map<string, string>()
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    if (line.trim() === '') continue
    const [, name, value] = HEADER.exec(line.trim()) ?? []
    // A secret whose key is lost reads as a URL, which has the form of a header.
    if (name === undefined || value === undefined || name === 'https')
      return { problem: `Line ${index + 1} of the headers is not valid. Enter "Name: value", in ASCII characters.` }
    const key = name.toLowerCase()
    if (RESERVED_HEADER.test(key)) return { problem: `The header ${name} cannot be changed. Remove it.` }
    if (headers.has(key)) return { problem: `The header ${name} is specified twice.` }
    headers.set(key, value)
  }
  return { headers: Object.fromEntries(headers) }
}
