import { createHash } from 'node:crypto'
import type { ApiClient } from '../lib/api.ts'
import type { OpenApi } from '../lib/openapi.ts'
import { INTENDED_BREAKS } from '../repo/intended-breaks.ts'
import { listOf } from './site.ts'

/** What the API shows of stored data, by the path of each resource or setting. */
export type Inventory = Record<string, unknown>

/** Lists, with what belongs to each of their items. */
const LISTS: Readonly<Record<string, readonly string[]>> = {
  // Time, keyboard and guest shutdown are files of the real drivers, which the simulated ones do not keep.
  '/hosts': ['log-forwarding', 'firewall'],
  '/vms': ['snapshots', 'snapshot-schedule'],
  '/volumes': [],
  '/pools': [],
  '/images': ['content'],
  '/uploads': [],
  '/networks': [],
  '/folders': [],
  '/users': [],
  '/tokens': [],
  '/cluster/placement-rules': [],
  '/projects': ['quota'],
  '/roles': [],
  '/user-groups': [],
  '/grants': [],
  '/resource-pools': [],
  '/routers': [],
  '/vpns': [],
  '/security-groups': [],
  '/nvme-subsystems': [],
  '/alert-rules': [],
  '/silences': [],
  '/notification-channels': [],
  '/backup-targets': [],
  '/backup-jobs': [],
  '/backups': [],
  '/standby-vms': [],
  '/recovery-plans': [],
  '/replications': [],
  '/vmware-sources': [],
  '/import-waves': [],
  '/schedules': [],
  '/tasks': [],
  '/audit': [],
}
const SETTINGS = [
  '/account/ssh-keys',
  '/settings/downloads',
  '/settings/single-sign-on',
  '/settings/ldap',
  '/settings/saml',
  '/settings/proxy',
  '/settings/two-factor',
  '/settings/audit-retention',
  '/settings/security',
  '/settings/update-feed',
  '/settings/memory',
  '/prices',
  '/cluster/migration',
  '/cluster/balancing',
  '/cluster/high-availability',
]

/** State is read from the machine, but these parts of it follow from what is stored. */
const STORED_STATE = ['phase', 'hostId', 'files', 'attachedTo', 'sha256', 'virtualSizeBytes', 'poolId', 'encrypted']
/** These change by use, or with the version. */
const VOLATILE = ['updatedAt', 'lastUsedAt', 'hosts']

function storedPart(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(storedPart)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).filter(([key]) => !VOLATILE.includes(key))
  const ofState = (state: object) => Object.entries(state).filter(([key]) => STORED_STATE.includes(key))
  return Object.fromEntries(
    entries.map(([key, inner]) => [key, key === 'state' ? Object.fromEntries(ofState(inner)) : storedPart(inner)]),
  )
}

async function read(api: ApiClient, path: string): Promise<unknown> {
  const { status, body, bytes } = await api.call('GET', `/api/v1${path}`)
  if (status !== 200) throw new Error(`GET ${path}: ${status} ${bytes.toString()}`)
  return body === undefined ? createHash('sha256').update(bytes).digest('hex') : storedPart(body)
}

/** Reads everything that the API `offered` has. */
export async function inventoryOf(api: ApiClient, offered: OpenApi): Promise<Inventory> {
  const has = (path: string) => offered.paths[`/api/v1${path}`]?.get !== undefined
  const inventory: Inventory = {}
  for (const path of SETTINGS.filter(has)) {
    const isKept = ([key]: [string, unknown]) => !INTENDED_BREAKS.includes(`GET /api/v1${path} response.${key}: gone`)
    inventory[path] = Object.fromEntries(Object.entries(Object(await read(api, path))).filter(isKept))
  }
  for (const [list, parts] of Object.entries(LISTS).filter(([path]) => has(path))) {
    for (const item of await listOf<{ id?: string; name?: string; requestId?: string; endedAt?: unknown }>(api, list)) {
      // A task that still runs will change.
      if (item.endedAt === null) continue
      // Each host numbers its own audit log, so the id of an entry is not unique in a cluster.
      const path = `${list}/${item.requestId ?? item.id ?? item.name}`
      inventory[path] = storedPart(item)
      for (const part of parts.filter(each => has(`${list}/{id}/${each}`)))
        inventory[`${path}/${part}`] = await read(api, `${path}/${part}`)
    }
  }
  return inventory
}

const ADMINISTRATOR = '00000000-0000-7000-8000-000000000107'

/**
 * Where `found` lacks something of `expected`, or has another value. It may have more. With `newFields`, `expected`
 * comes from a later version, whose added fields need not be found; resources and items of arrays must be.
 */
export function losses(expected: Inventory, found: Inventory, { newFields = false } = {}): string[] {
  function compare(a: unknown, b: unknown, at: string): string[] {
    const differs = [`${at}: was ${JSON.stringify(a)}, is ${JSON.stringify(b)}`]
    if (typeof a !== 'object' || a === null) return a === b ? [] : differs
    if (typeof b !== 'object' || b === null) return differs
    // Administrators get each permission that a version adds.
    if (at === `/roles/${ADMINISTRATOR}.config.permissions`)
      return newFields || Object.values(a).every(each => Object.values(b).includes(each)) ? [] : differs
    if (Array.isArray(a) && a.length !== (b as unknown[]).length) return differs
    return Object.entries(a)
      .filter(([key]) => !newFields || key in b)
      .flatMap(([key, inner]) => compare(inner, (b as Inventory)[key], `${at}.${key}`))
  }
  return Object.entries(expected).flatMap(([path, value]) => compare(value, found[path], path))
}
