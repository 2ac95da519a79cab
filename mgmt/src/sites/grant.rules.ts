import type { SiteGrant } from './site.schema.ts'

export const allowsFailback = ({ role, replicas }: SiteGrant): boolean =>
  role === 'administrator' || replicas?.failback === true

/** Clients that do not know `failback` leave it as it is. Unless `storesRefusal` is set, `false` is left out. */
export function withFailback({ role, replicas }: SiteGrant, byDefault: boolean, storesRefusal: boolean): SiteGrant {
  if (replicas === null) return { role, replicas }
  const { failback = byDefault, ...limits } = replicas
  return { role, replicas: { ...limits, ...((failback || storesRefusal) && { failback }) } }
}
