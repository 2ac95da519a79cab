import { setTimeout as delay } from 'node:timers/promises'
import type { MemberPort } from '../../../core/api/peers.ts'
import { BMC_TIMES } from './power-fencing.rules.ts'

/** Whether the service of another host sends any response before `signal` is aborted. */
export async function respondsBefore(peers: MemberPort, hostId: string, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    try {
      const response = await peers.request(hostId, { path: '/api/v1', signal, freshConnection: true })
      response.on('error', () => {}).resume()
      return true
    } catch {
      await delay(BMC_TIMES.pollMs, undefined, { signal }).catch(() => {})
    }
  }
  return false
}
