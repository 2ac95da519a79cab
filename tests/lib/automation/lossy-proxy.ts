import { hash } from 'node:crypto'
import type { ApiClient } from '../api.ts'
import { reverseProxy } from './reverse-proxy.ts'

/** A reverse proxy that delivers every request, but loses the first response to each one that changes something. */
export async function lossyProxy(api: ApiClient) {
  const lost = new Set<string>()
  const proxy = await reverseProxy(api, ({ method, url }, body, outgoing) => {
    const identity = `${method} ${url} ${hash('sha256', body)}`
    if (method === 'GET' || lost.has(identity)) return false
    lost.add(identity)
    outgoing.destroy()
    return true
  })
  return { ...proxy, lost }
}
