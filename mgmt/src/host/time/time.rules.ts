import type { TimeServerResponse } from '../../system/network/ntp.parse.ts'

/**
 * RootDistanceMaxSec in timesyncd.conf.d, in seconds. Servers with a larger distance are not synchronised themselves.
 */
const MAX_DISTANCE = 16

function problemOf(server: string, response: TimeServerResponse): string | undefined {
  if (response === 'unknown-name') return `The name ${server} cannot be resolved. Check it, and the host's DNS servers.`
  if (response === 'silent') return `${server} does not respond on UDP port 123.`
  if (!response.synchronised) return `${server} responds, but is not synchronised itself.`
  const { rootDistance } = response
  return rootDistance > MAX_DISTANCE
    ? `${server} responds, but its time may be wrong by ${rootDistance.toFixed(0)} s. The limit is ${MAX_DISTANCE} s.`
    : undefined
}

/** Why the clock is not synchronised, by the responses of its servers; null when one of them is usable. */
export function syncProblem(
  responses: readonly (readonly [server: string, answer: TimeServerResponse])[],
): string | null {
  const problems = responses.flatMap(([server, response]) => problemOf(server, response) ?? [])
  return problems.length < responses.length || problems.length === 0 ? null : problems.join(' ')
}
