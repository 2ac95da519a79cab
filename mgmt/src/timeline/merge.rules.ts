import { tryParseStored } from '../core/lib/parse-stored.ts'
import type { HeldLink, HeldRecords } from './chain.schema.ts'
import { newestFirst } from './filter.rules.ts'
import { TimelineEntry, type TimelineGap } from './timeline.schema.ts'

/** Alerts have no link. */
export interface Found {
  entry: TimelineEntry
  link?: HeldLink
}

type Responses = ReadonlyMap<string, HeldRecords>

/** One page from the responses of all hosts, by host id. `last` is where the next page begins, if there may be one. */
export function merge(responses: Responses, extra: readonly Found[], limit: number) {
  const best = new Map<string, { link: HeldLink; stored: TimelineEntry; isOriginal: boolean }>()
  for (const [keeper, { links }] of responses) {
    for (const link of links) {
      const stored: TimelineEntry = JSON.parse(link.body)
      const isOriginal = keeper === link.hostId
      const known = best.get(stored.id)
      if (known === undefined || isOriginal || (!known.isOriginal && link.seq > known.link.seq))
        best.set(stored.id, { link, stored, isOriginal })
    }
  }
  const all = [...best.values(), ...extra.map(({ entry }) => ({ stored: entry, link: undefined, isOriginal: true }))]
  const page = all.sort((a, b) => newestFirst(a.stored, b.stored)).slice(0, limit)
  const isMore = all.length > limit || [...responses.values()].some(({ links }) => links.length === limit)

  const found = page.flatMap(({ link, stored, isOriginal }): Found[] => {
    if (link === undefined) return [{ entry: stored }]
    // The copy has not learned yet that the task has ended.
    if (!isOriginal && stored.status === 'running' && responses.has(link.hostId)) return []
    const { detail: _, ...fields } = stored as TimelineEntry & { detail?: number }
    const entry = tryParseStored(TimelineEntry, fields)
    return entry === undefined ? [] : [{ entry, link }]
  })
  return { found, last: isMore ? page.at(-1)?.stored : undefined }
}

/** How far the copies of a host reach that has not responded. */
export function gapOf(host: Pick<TimelineGap, 'hostId' | 'hostName' | 'reason'>, responses: Responses): TimelineGap {
  const copies = [...responses.values()].flatMap(each => each.copies).filter(({ hostId }) => hostId === host.hostId)
  const starts = [...Map.groupBy(copies, ({ chainId }) => chainId).values()].map(
    ofChain => ofChain.map(({ since }) => since ?? '').sort()[0] ?? '',
  )
  const ends = copies.map(({ until }) => until)
  return { ...host, copiedUntil: ends.sort().at(-1) ?? null, copiedSince: starts.sort().at(-1) || null }
}
