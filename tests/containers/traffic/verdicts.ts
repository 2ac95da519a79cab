import { expect } from 'vitest'
import { eventually } from '../../system/routed-site.ts'
import type { Reply, Service } from './peer.child.ts'
import type { PeerName, TrafficSite } from './site.ts'

export const udp = (address: string, port = 80): Service => ({ protocol: 'udp', address, port })
export const tcp = (address: string, port = 80): Service => ({ protocol: 'tcp', address, port })

/** Each waits until packets and the trace both give this result. */
export const verdictsOf = (site: TrafficSite) => ({
  async passes(from: PeerName, service: Service, reply: Partial<NonNullable<Reply>> = {}) {
    await eventually(() => site.peer(from).call('probe', service)).toEqual({
      name: expect.any(String),
      source: expect.any(String),
      ...reply,
    })
    await eventually(() => site.trace(from, service)).toMatchObject({ verdict: 'passes' })
  },
  async isBlocked(from: PeerName, service: Service) {
    await eventually(() => site.peer(from).call('probe', service)).toBeNull()
    await eventually(() => site.trace(from, service)).toMatchObject({ verdict: 'blocked' })
  },
})
