import { type Signer, signatureOf, signedBy, type UpdateKeys } from '../../core/lib/signatures.ts'
import { invalid, type Refusal } from './feed.rules.ts'
import { FeedContent } from './feed.schema.ts'

/**
 * The feed is one text file, so that no mirror can serve half of it: a line with the magic word and an Ed25519
 * signature, then JSON. The signature covers the magic word too, so it is valid for nothing else.
 */

const MAGIC = 'limiquantix-feed'
const FIRST_LINE = new RegExp(`^${MAGIC} ([A-Za-z0-9+/=]{88})\n`)

const messageOf = (json: string) => Buffer.from(`${MAGIC}\n${json}`)

export function encodeFeed(content: FeedContent, signer: Signer): string {
  const json = `${JSON.stringify(content, undefined, 2)}\n`
  return `${MAGIC} ${signatureOf(messageOf(json), signer).toString('base64')}\n${json}`
}

/** Verifies a feed, and only then parses it. */
export function readFeed(text: string, keys: UpdateKeys): FeedContent | Refusal {
  const [line, signature] = FIRST_LINE.exec(text) ?? []
  if (line === undefined || signature === undefined)
    return invalid('The server did not send an update feed. Check the URL, which usually ends in .lqxfeed.')
  const json = text.slice(line.length)
  const key = signedBy(messageOf(json), Buffer.from(signature, 'base64'), keys)
  if (key === 'withdrawn') return invalid('The feed is signed with a key that has been withdrawn.')
  if (key === 'unknown') return invalid('The feed is not signed with a key that this host trusts, or it was changed.')
  try {
    return FeedContent.parse(JSON.parse(json))
  } catch {
    return invalid('The feed has a format that this version cannot read. Update from a file.')
  }
}
