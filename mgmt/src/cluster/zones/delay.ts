import type { Store } from '../../core/store/store.ts'
import { responds } from '../../system/network/reach.ts'
import { memberStore } from '../membership/member.store.ts'

const SAMPLES = 5
const TIMEOUT_MS = 1_000

/**
 * The round trip to another member in milliseconds, as the fastest of several TCP handshakes: its kernel responds to
 * them, however busy its service is. Undefined when it does not respond.
 */
export async function roundTripTo(store: Store, hostId: string): Promise<number | undefined> {
  const member = (await memberStore(store).get(hostId))?.member
  if (member === undefined) return undefined
  for (const address of member.addresses) {
    const times: number[] = []
    while (times.length < SAMPLES) {
      const began = performance.now()
      if (!(await responds(address, TIMEOUT_MS, member.ports.api))) break
      times.push(performance.now() - began)
    }
    if (times.length > 0) return Math.min(...times)
  }
  return undefined
}
