import { ApiError } from '../core/api/errors.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { type Endpoint, parseEndpoint } from '../core/lib/endpoint.ts'
import type { Contact, SiteRecord } from './site.kind.ts'
import type { Site, SiteReport } from './site.schema.ts'

export type SiteEndpoint = SiteReport['endpoints'][number]

/** The same at both sites, unlike the id of the site. */
export const linkIdOf = ({ id, config }: SiteRecord): string => config.linkId ?? id

export const withPort = ({ host, port = 443 }: Endpoint): SiteEndpoint => ({ host, port })

const isHostLocal = (host: string) => /^(127\.|0\.|169\.254\.|[0:]|fe[89ab].:)/i.test(host)

/**
 * Where to connect: the address that was entered, then the hosts that the site has reported. A site cannot direct this
 * host to its own loopback or link-local addresses.
 */
export function endpointsOf(address: string, reported: readonly SiteEndpoint[] = []): SiteEndpoint[] {
  const parsed = parseEndpoint(address)
  if ('problem' in parsed) return []
  const entered = withPort(parsed)
  const isUsable = ({ host, port }: SiteEndpoint) =>
    host === entered.host ? port !== entered.port : !isHostLocal(host)
  return [entered, ...reported.filter(isUsable)]
}

/** A valid name that no other site has, from the name that a site gives itself. */
export function freeName(wanted: string, sites: readonly { name: string }[]): string {
  const stem =
    wanted
      .replaceAll(/[^\w.-]+/g, '-')
      .replace(/^[._-]+/, '')
      .slice(0, 58) || 'site'
  const taken = new Set(sites.map(({ name }) => name.toLowerCase()))
  for (let count = 1; ; count++) {
    const name = count === 1 ? stem : `${stem}-${count}`
    if (!taken.has(name.toLowerCase())) return name
  }
}

export function viewOf({ id, name, config, createdAt, updatedAt }: SiteRecord, contact: Contact | undefined): Site {
  const { status = 'connecting', problem = null, lastSeenAt = null, report } = contact ?? {}
  const { version = null, level = null, granted = null, summary = null } = report ?? {}
  return {
    id,
    name,
    config: { address: config.address, accepts: config.accepts },
    state: { status, problem, lastSeenAt, version, level, granted, summary },
    createdAt,
    updatedAt,
  }
}

const STORED_EVERY_MS = 5 * 60_000

/** Used space changes all the time, and would cause a commit at every check. */
const essenceOf = ({ holderId, status, problem, report }: Contact) =>
  JSON.stringify([holderId, status, problem, report], (key, value) => (key === 'usedStorageBytes' ? 0 : value))

export const isNews = (next: Contact, known: Contact | undefined): boolean =>
  known === undefined ||
  essenceOf(next) !== essenceOf(known) ||
  Math.abs(Date.parse(next.lastSeenAt ?? '') - Date.parse(known.lastSeenAt ?? '')) > STORED_EVERY_MS

export const notResponding = (name: string, reason: string | null): ApiError =>
  new ApiError('unavailable', `The site ${name} is not responding. ${reason ?? ''}`.trim())

/** The level that a site supports counts, not its current one: its version decides what it understands. */
export function whyTooOld(report: Pick<SiteReport, 'level' | 'version'> | null | undefined): string | undefined {
  if (!report || report.level >= SUPPORTED_LEVEL - 1) return undefined
  return `It runs version ${report.version}, which is too old for this site. Update it to one that supports feature level ${SUPPORTED_LEVEL - 1}.`
}

export const unusable = (name: string, reason: string): ApiError =>
  new ApiError('illegal_state', `The site ${name} cannot be used. ${reason}`)

export const removedBy = (name: string): string =>
  `The site ${name} has removed this site. Remove ${name} here too, and pair them again if you need the link.`

export const noLongerPaired = (): ApiError =>
  new ApiError('not_found', 'The other site has been removed. To go on, pair again, and continue as the former site.')

export const grantsNoAccess = (name: string): ApiError =>
  new ApiError(
    'forbidden',
    `The site ${name} gives your site no role. An administrator there can change that under Sites.`,
  )
