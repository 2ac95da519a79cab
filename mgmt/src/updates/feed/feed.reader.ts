import type { Readable } from 'node:stream'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { readUpTo } from '../../core/lib/read-up-to.ts'
import { readText, replaceFile } from '../../system/files/files.ts'
import type { UpdatePort } from '../host/update.port.ts'
import { readFeed } from './feed.format.ts'
import { type Refusal, whyNotAccept } from './feed.rules.ts'
import type { FeedContent } from './feed.schema.ts'

const MAX_FEED_BYTES = 1024 ** 2
const DOWNLOAD_MS = 45_000

const Kept = z.object({ url: z.string(), text: z.string() })

/** What this host knows of the feed at one URL. */
export interface Reading {
  url: string
  /** The newest one that was accepted. It stays when a later attempt fails. */
  feed: FeedContent | undefined
  refusal: Refusal | undefined
  checkedAt: string | null
}

/** Stops at the limit: what is longer is no feed, and fails its verification. */
const textOf = async (stream: Readable): Promise<string> => String(await readUpTo(stream, MAX_FEED_BYTES))

/**
 * Downloads the feed, and keeps the newest one in `path` with its signature. It is verified again after a restart, so a
 * feed of a key that has been withdrawn since is forgotten.
 */
export function feedReader(path: string, updates: () => Pick<UpdatePort, 'keys' | 'download'>) {
  let last: Reading | undefined

  const kept = async (url: string): Promise<FeedContent | undefined> => {
    try {
      const file = Kept.parse(JSON.parse((await readText(path)) ?? ''))
      const feed = readFeed(file.text, updates().keys)
      return file.url === url && 'releases' in feed ? feed : undefined
    } catch {
      // The next download replaces a missing or damaged file.
      return undefined
    }
  }

  const current = async (url: string): Promise<Reading> =>
    last?.url === url ? last : { url, feed: await kept(url), refusal: undefined, checkedAt: null }

  const download = async (url: string, stopped: AbortSignal): Promise<string | Refusal> => {
    const late = AbortSignal.timeout(DOWNLOAD_MS)
    try {
      return await textOf(await updates().download(url, AbortSignal.any([stopped, late])))
    } catch (error) {
      stopped.throwIfAborted()
      const broken = late.aborted ? 'The server did not send the feed in time.' : 'The download was interrupted.'
      return { status: 'unreachable', problem: error instanceof ApiError ? error.message : broken }
    }
  }

  const newest = async (url: string, known: FeedContent | undefined, signal: AbortSignal) => {
    const text = await download(url, signal)
    if (typeof text !== 'string') return text
    const feed = readFeed(text, updates().keys)
    if ('problem' in feed) return feed
    const refusal = whyNotAccept(feed, known, Date.now())
    if (refusal !== undefined) return refusal
    if (feed.issuedAt !== known?.issuedAt) await replaceFile(path, JSON.stringify({ url, text }))
    return feed
  }

  return {
    current,
    /** Calls must not overlap. */
    async read(url: string, signal: AbortSignal): Promise<Reading> {
      const { feed } = await current(url)
      const result = await newest(url, feed, signal)
      const checkedAt = new Date().toISOString()
      last =
        'problem' in result
          ? { url, feed, refusal: result, checkedAt }
          : { url, feed: result, refusal: undefined, checkedAt }
      return last
    },
  }
}
export type FeedReader = ReturnType<typeof feedReader>
