import type { ChannelConfig } from '../../model/alerts/channel.schema.ts'
import { oneLine } from './message.rules.ts'

/** How a server's reply is quoted in an error. Pure. */

const REPLY_CHARACTERS = 600
/** Shorter parts of a URL or a header are words such as "hooks" and "Bearer". */
const MIN_CREDENTIAL = 8

function credentialsOf({ url, secret, headers = '' }: ChannelConfig): string[] {
  const { pathname = '', search = '', password = '' } = URL.parse(url ?? '') ?? {}
  const parts = `${pathname} ${search} ${headers.replace(/^[^:\n]*:/gm, '')}`.split(/[\s/?&=]+/)
  const all = [secret.trim(), password, ...parts.filter(part => part.length >= MIN_CREDENTIAL)]
  return all.filter(each => each !== '').flatMap(each => [each, encodeURIComponent(each.toWellFormed())])
}

/** Servers may repeat the request, and the error ends up in an alert that every viewer can read. */
export function quoteReply(reply: string, config: ChannelConfig): string {
  const longestFirst = credentialsOf(config).sort((a, b) => b.length - a.length)
  const redacted = longestFirst.reduce((text, credential) => text.replaceAll(credential, '[hidden]'), reply)
  return `"${oneLine(redacted, REPLY_CHARACTERS)}"`
}

/** The readable part of an HTTP error response: the title of a page, or else all of it. */
export const reasonIn = (body: string): string => (/<title>([^<]+)/i.exec(body)?.[1] ?? body).trim()
