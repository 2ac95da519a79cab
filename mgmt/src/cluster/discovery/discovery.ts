import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { FoundHost } from '../cluster.schema.ts'

/** `_limiquantix._tcp.local` */
const TYPE = 'limiquantix'
/** Time for the hosts of a network to respond to a query. */
const SEARCH_MS = 1_500

/** The information that a host announces. It is public: everyone on the network can read it. */
export type Announcement = Omit<FoundHost, 'address'>

const Text = z.object({
  id: Id,
  name: z.string().max(63),
  version: z.string().max(60),
  model: z.string().max(100).default(''),
  state: z.enum(['new', 'ready', 'cluster']),
  cluster: z.string().max(63).default(''),
})

/** Without empty values, which the format cannot distinguish from flags. */
const textOf = ({ id, name, version, model, state, clusterName }: Announcement): Record<string, string> => ({
  id,
  name,
  version,
  state,
  ...(clusterName !== null && { cluster: clusterName }),
  ...(model !== '' && { model: model.slice(0, 100) }),
})

export interface Discovery {
  /** Announces this host on the network; does nothing when it was announced already. */
  announce(host: Announcement): void
  /** Hosts that announce themselves, including this one. Sends another query in the background. */
  found(): FoundHost[]
  /** Hosts that respond now. `found` keeps the address from which it has first heard a host. */
  search(signal: AbortSignal): Promise<FoundHost[]>
  close(): Promise<void>
}

/**
 * Finds hosts on the same network by multicast DNS. The result is only a hint, so a false announcement does no
 * harm. `address` restricts it to one network interface.
 */
export async function createDiscovery(onError: (error: Error) => void, address?: string): Promise<Discovery> {
  const { default: Bonjour } = await import('bonjour-service')
  // A socket that is bound to an address receives no multicast messages.
  const bonjour = new Bonjour(address === undefined ? {} : { interface: address, bind: '0.0.0.0' }, onError)
  // Without a listener, a port in use would end the service: https://github.com/onlxltd/bonjour-service/issues/91
  bonjour.server.mdns.on('error', onError)
  const browser = bonjour.find({ type: TYPE })
  const hostsIn = ({ services }: typeof browser): FoundHost[] =>
    services.flatMap(({ txt, port, referer }) => {
      const text = Text.safeParse(txt)
      if (!text.success || referer === undefined) return []
      const { cluster, ...host } = text.data
      return [{ ...host, port, address: referer.address, clusterName: cluster === '' ? null : cluster }]
    })
  let announced: Announcement | undefined
  let service: ReturnType<typeof bonjour.publish> | undefined
  return {
    announce(host) {
      if (isDeepStrictEqual(host, announced)) return
      announced = host
      const publish = () => {
        // The id is unique, so probing for the name is not necessary.
        const name = { name: host.id, host: `${host.id}.local`, probe: false }
        service = bonjour.publish({ ...name, type: TYPE, port: host.port, txt: textOf(host) })
      }
      if (service === undefined) publish()
      else service.stop(publish)
    },
    found() {
      browser.expire()
      browser.update()
      return hostsIn(browser)
    },
    async search(signal) {
      const fresh = bonjour.find({ type: TYPE })
      try {
        await delay(SEARCH_MS, undefined, { signal })
        return hostsIn(fresh)
      } finally {
        fresh.stop()
      }
    },
    close: () => new Promise(resolve => bonjour.destroy(resolve)),
  }
}
