import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'

/** Changes of the host that could disconnect its administrator. */

/** The network that the firewall has to allow: QEMU's user network, from which every request comes. */
export const US = '10.0.2.0/24'
export const RULES = 'nft list table inet limiquantix_management'

/** The result of a change that was pending when the host restarted. */
export const REVERTED_BY_RESTART = {
  status: 'reverted',
  reason: 'the host was restarted before the change was confirmed',
}

export async function hostPath(context: StageContext): Promise<string> {
  const { items } = await context.api.get<{ items: Host[] }>('/api/v1/hosts')
  const id = items[0]?.id
  if (id === undefined) throw new Error('there is no host')
  return `/api/v1/hosts/${id}`
}

/** A new one, with the current session. It requires the host's first certificate, or that with `fingerprint`. */
export async function connection(context: StageContext, fingerprint = context.machine.fingerprint): Promise<ApiClient> {
  const fresh = await ApiClient.connect(context.machine.url, fingerprint)
  return Object.assign(fresh, { cookie: context.api.cookie, csrf: context.api.csrf })
}

/** Reads a change over connections of its own, for as long as the host may be unreachable. */
export async function becomes(
  context: StageContext,
  id: string,
  status: Change['status'],
  deadlineMs: number,
  fingerprint?: string,
): Promise<Change> {
  return await until(
    `the change is ${status}`,
    async () => {
      const fresh = await connection(context, fingerprint)
      const { body } = await fresh.call<Change>('GET', `/api/v1/changes/${id}`, { timeoutMs: 5_000 })
      if (body.status !== status) return undefined
      // The current one may have been opened a moment before the change took effect.
      context.api = await connection(context, fingerprint)
      return body
    },
    { deadlineMs, everyMs: 1000 },
  )
}
