import { hash } from 'node:crypto'
import type { ApiClient } from '../api.ts'
import { reverseProxy } from './reverse-proxy.ts'

/**
 * A reverse proxy that delivers every request, but loses the first response to each one that changes something. The
 * collections in `lagging` appear empty, as on a host that has not heard yet what another one has created.
 */
export async function lossyProxy(api: ApiClient, lagging: readonly string[] = []) {
  const lost = new Set<string>()
  const proxy = await reverseProxy(api, ({ method, url }, body, outgoing) => {
    if (method === 'GET' && lagging.some(name => url?.startsWith(`/api/v1/${name}?`))) {
      outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ items: [], total: 0 }))
      return true
    }
    const identity = `${method} ${url} ${hash('sha256', body)}`
    if (method === 'GET' || lost.has(identity)) return false
    lost.add(identity)
    outgoing.destroy()
    return true
  })
  return { ...proxy, lost }
}
