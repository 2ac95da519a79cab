import { tryParseStored } from '../core/lib/parse-stored.ts'
import type { HeldLink, HeldRecords } from './chain.schema.ts'
import type { Recorded } from './chain.store.ts'
import { newestFirst } from './filter.rules.ts'
import { TimelineEntry, type TimelineGap } from './timeline.schema.ts'

/** Alerts have no link until the feature level allows it. */
export interface Found {
  entry: TimelineEntry
  link?: HeldLink
}

type Responses = ReadonlyMap<string, HeldRecords>

interface Version {
  link: HeldLink
  stored: Recorded
  isOriginal: boolean
}

/** Several hosts can record the same alert. Each reader has to choose the same version, whoever responds first. */
function replaces(version: Version, known: Version): boolean {
  if (version.link.chainId === known.link.chainId)
    return version.isOriginal || (!known.isOriginal && version.link.seq > known.link.seq)
  if (version.stored.kind !== 'alert') return version.isOriginal
  const isLate = ({ stored }: Version) => stored.isLate === true
  return isLate(version) === isLate(known) ? version.link.chainId < known.link.chainId : isLate(known)
}

/** One page from the responses of all hosts, by host id. `last` is where the next page begins, if there may be one. */
export function merge(responses: Responses, extra: readonly Found[], limit: number) {
  const best = new Map<string, Version>()
  for (const [keeper, { links }] of responses) {
    for (const link of links) {
      const version: Version = { link, stored: JSON.parse(link.body), isOriginal: keeper === link.hostId }
      const known = best.get(version.stored.id)
      if (known === undefined || replaces(version, known)) best.set(version.stored.id, version)
    }
  }
  const all = [...best.values(), ...extra.map(({ entry }) => ({ stored: entry, link: undefined, isOriginal: true }))]
  const page = all.sort((a, b) => newestFirst(a.stored, b.stored)).slice(0, limit)
  const isMore = all.length > limit || [...responses.values()].some(({ links }) => links.length === limit)

  const found = page.flatMap(({ link, stored, isOriginal }): Found[] => {
    if (link === undefined) return [{ entry: stored }]
    // The copy has not learned yet that the task has ended.
    if (!isOriginal && stored.status === 'running' && responses.has(link.hostId)) return []
    const { detail: _, isLate: __, ...fields } = stored as Recorded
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
