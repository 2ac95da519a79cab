/** `make feed`: signs the update feed in dist/ again, so that it does not expire. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { compareVersions } from '../../mgmt/src/core/lib/version.rules.ts'
import { encodeFeed, readFeed } from '../../mgmt/src/updates/feed/feed.format.ts'
import { FeedContent, type Release } from '../../mgmt/src/updates/feed/feed.schema.ts'
import { DIST, shown } from '../paths.ts'
import { command } from '../report.ts'
import { imageKeys, updateSigner } from '../signing.ts'

export const FEED = join(DIST, 'limiquantix.lqxfeed')
const VALID_DAYS = 90

/** The versions of the feed in dist/. Its key may have been withdrawn since, which is how a key is replaced. */
export function publishedReleases(): Release[] {
  if (!existsSync(FEED)) return []
  const { trusted, withdrawn } = imageKeys()
  const feed = readFeed(readFileSync(FEED, 'utf8'), { trusted: [...trusted, ...withdrawn], withdrawn: [] })
  if ('problem' in feed)
    throw new Error(`${shown(FEED)} is damaged, or signed with other keys; restore the published one`)
  return feed.releases
}

/** Signs a feed of these versions. Returns a function that writes it. */
export function signFeed(releases: readonly Release[]): () => void {
  const now = Date.now()
  const content = FeedContent.parse({
    issuedAt: new Date(now).toISOString(),
    expiresAt: new Date(now + VALID_DAYS * 86_400_000).toISOString(),
    releases: releases.toSorted((a, b) => compareVersions(b.version, a.version)),
  })
  const text = encodeFeed(content, updateSigner())
  return () => {
    writeFileSync(`${FEED}.new`, text)
    renameSync(`${FEED}.new`, FEED)
    const versions = content.releases.map(({ version }) => version).join(', ')
    console.log(`==> ${shown(FEED)} lists ${versions}, and expires on ${content.expiresAt.slice(0, 10)}`)
  }
}

if (import.meta.main) {
  await command(async () => {
    if (!existsSync(FEED)) throw new Error(`there is no ${shown(FEED)}; copy the published feed there`)
    signFeed(publishedReleases())()
  })
}
