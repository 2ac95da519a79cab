import { collectionNamed } from '../kinds/registry.ts'
/**
 * The host of a cluster that serves a request.
 * - `any`: the one that received it
 * - `compute`: the same, unless that is a witness
 * - `named`: the one in the query, otherwise the one that received it
 * - `host`: the one whose id is in the path
 * - `owner`: the one in the record of the resource
 * - `holder`: the one that has the resource, which has no shared record
 * - `chosen`: the one on which something is created, according to the body
 */
export type ServedBy = 'any' | 'compute' | 'named' | 'host' | 'owner' | 'holder' | 'chosen'

/**
 * Paths that are not collections, and concern the receiving host or shared settings. A kind is never listed here: its
 * declaration says who serves it.
 */
const ANY = new Set([
  '',
  'account',
  'alerts',
  'audit',
  'cloud-images',
  'cluster',
  'events',
  'openapi.json',
  'session',
  'sessions',
  'settings',
  'setup',
])
/** Settings that each host has. */
const NAMED = new Set(['certificate', 'installation'])

/** Undefined for a route with an unknown path, which has to specify it. */
export function servedBy(method: string, url: string): ServedBy | undefined {
  if (!url.startsWith('/api/v1')) return 'any'
  const [, , , first = '', second = ''] = url.split('/')
  if (ANY.has(first)) return 'any'
  if (NAMED.has(first)) return 'named'
  const collection = collectionNamed(first)
  if (collection === undefined || second.startsWith(':')) return collection?.servedBy
  return method === 'POST' && collection.isPlaced ? 'chosen' : 'any'
}
