import type { MemberPort } from '../../../core/api/peers.ts'
import { retry } from '../../../core/lib/retry.ts'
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
    const response = await peers.request(hostId, { path: '/api/v1', signal, freshConnection: true, paths })
    response.on('error', () => {}).resume()
    heard.abort()
  }
  const all = [[], ...clusterPaths.map(path => [path])]
  await Promise.allSettled(all.map(paths => retry(() => ask(paths), { everyMs: BMC_TIMES.pollMs, signal })))
  return heard.signal.aborted
}
