import type { ApiClient } from './api.ts'

/** Readings of devices are cached for a minute. */
export const REFRESHED = { timeout: 180_000, interval: 2_000 }

/** The first value of a Prometheus metric with these labels. */
export async function scraped(api: ApiClient, name: string, labels: Record<string, string> = {}) {
  const parts = [`limiquantix_${name}{`, ...Object.entries(labels).map(([key, value]) => `${key}="${value}"`)]
  const lines = (await api.call('GET', '/api/v1/metrics')).bytes.toString().split('\n')
  const line = lines.find(each => parts.every(part => each.includes(part)))
  return line === undefined ? undefined : Number(line.split(' ').at(-1))
}
