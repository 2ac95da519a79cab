import type { SiteGrant } from './site.schema.ts'

export const allowsFailback = ({ role, replicas }: SiteGrant): boolean =>
  role === 'administrator' || replicas?.failback === true

/** Clients that do not know `failback` leave it as it is. */
export function withFailback({ role, replicas }: SiteGrant, byDefault: boolean): SiteGrant {
  if (replicas === null) return { role, replicas }
  return { role, replicas: { ...replicas, failback: replicas.failback ?? byDefault } }
}
