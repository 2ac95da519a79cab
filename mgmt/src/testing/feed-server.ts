import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import type { Signer } from '../core/lib/signatures.ts'
import { encodeFeed } from '../updates/feed/feed.format.ts'
import type { FeedContent, Release } from '../updates/feed/feed.schema.ts'

export const FEED_PATH = '/releases/limiquantix.lqxfeed'

export const daysFromNow = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString()

/** The web server of a publisher, on loopback. `files` has the content of each path, or a function that responds. */
export async function feedServer(signer: Signer) {
  const files = new Map<string, string | Buffer | ((response: ServerResponse) => void)>()
  const server = createServer(({ url = '' }, response) => {
    const file = files.get(url)
    if (typeof file === 'function') file(response)
    else response.writeHead(file === undefined ? 404 : 200).end(file)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    files,
    /** The URL of the feed for a host that reaches this computer's loopback interface at `address`. */
    urlAt: (address: string) => `http://${address}:${(server.address() as AddressInfo).port}${FEED_PATH}`,

    /** Serves an update file at `/releases/VERSION`, and returns its entry for the feed. */
    add(version: string, file: Buffer, change: Partial<Release> = {}): Release {
      files.set(`/releases/${version}`, file)
      return {
        version,
        architecture: 'x86-64',
        level: SUPPORTED_LEVEL,
        releasedAt: daysFromNow(0),
        hasSecurityFixes: false,
        summary: `What is new in ${version}.`,
        file: version,
        sizeBytes: file.length,
        sha256: createHash('sha256').update(file).digest('hex'),
        ...change,
      }
    },

    /** Serves a feed that is issued now, and returns its text. */
    publish(releases: Release[], change: Partial<FeedContent> = {}, key: Signer = signer): string {
      const text = encodeFeed({ issuedAt: daysFromNow(0), expiresAt: daysFromNow(30), releases, ...change }, key)
      files.set(FEED_PATH, text)
      return text
    },

    async [Symbol.asyncDispose]() {
      server.closeAllConnections()
      await server[Symbol.asyncDispose]()
    },
  }
}
export type FeedServer = Awaited<ReturnType<typeof feedServer>>
