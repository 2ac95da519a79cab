import { setTimeout as delay } from 'node:timers/promises'
import type { MemberPort } from '../../../core/api/peers.ts'
import type { PeerPaths } from '../../peers/client.ts'
import { BMC_TIMES } from './power-fencing.rules.ts'

/**
 * Whether the service of another host sends any response before `deadline` is aborted. It is asked in all networks at
 * once, because the routes may not have followed a failure yet.
 */
export async function respondsBefore(
  peers: Pick<MemberPort, 'request'>,
  hostId: string,
  clusterPaths: PeerPaths,
  deadline: AbortSignal,
): Promise<boolean> {
  const heard = new AbortController()
  const signal = AbortSignal.any([deadline, heard.signal])
  const ask = async (paths: PeerPaths) => {
    while (!deadline.aborted && !heard.signal.aborted) {
      try {
        const response = await peers.request(hostId, { path: '/api/v1', signal, freshConnection: true, paths })
        response.on('error', () => {}).resume()
        heard.abort()
      } catch {
        await delay(BMC_TIMES.pollMs, undefined, { signal }).catch(() => {})
      }
    }
  }
  await Promise.all([ask([]), ...clusterPaths.map(path => ask([path]))])
  return heard.signal.aborted
}
