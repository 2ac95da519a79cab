import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { AvailableUpdate, FeedContent, Release } from './feed.schema.ts'

/** Whether a feed is current, and which of its versions to offer. Pure. */

/** How far the clock of a host may be behind that of the publisher. */
const SKEW_MS = 86_400_000

const dayOf = (time: string) => time.slice(0, 10)
const minuteOf = (time: string) => `${time.slice(0, 16).replace('T', ' ')} UTC`

export interface Refusal {
  status: 'unreachable' | 'invalid' | 'replayed' | 'expired'
  problem: string
}
export const invalid = (problem: string): Refusal => ({ status: 'invalid', problem })

/** Why a feed with a valid signature must not replace the one that the host has. */
export function whyNotAccept(feed: FeedContent, known: FeedContent | undefined, now: number): Refusal | undefined {
  const issued = Date.parse(feed.issuedAt)
  // Once accepted, it would make every feed until that date look replayed.
  if (issued > now + SKEW_MS) return invalid(`The feed is dated ${dayOf(feed.issuedAt)}. Check the clock of this host.`)
  if (known === undefined || issued >= Date.parse(known.issuedAt)) return undefined
  return {
    status: 'replayed',
    problem: `The server sent a feed of ${minuteOf(feed.issuedAt)}, but this host has already read one of ${minuteOf(known.issuedAt)}. A mirror or proxy is out of date, or newer versions are being hidden.`,
  }
}

export function whyExpired({ expiresAt }: FeedContent, now: number): Refusal | undefined {
  if (Date.parse(expiresAt) > now) return undefined
  return {
    status: 'expired',
    problem: `The feed expired on ${dayOf(expiresAt)}. It is no longer maintained, a mirror is out of date, or newer versions are being hidden.`,
  }
}

/** The newest version that hosts of this one can be updated to directly. */
export function availableUpdate(releases: readonly Release[], running: string): AvailableUpdate | null {
  const newer = releases
    .filter(({ version }) => compareVersions(version, running) > 0)
    .toSorted((a, b) => compareVersions(a.version, b.version))
  const next = newer.findLast(({ level }) => level <= SUPPORTED_LEVEL + 1) ?? newer[0]
  if (next === undefined) return null
  const { version, releasedAt, summary, sizeBytes } = next
  return { version, releasedAt, summary, sizeBytes, hasSecurityFixes: newer.some(each => each.hasSecurityFixes) }
}
