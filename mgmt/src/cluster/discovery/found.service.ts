import type { Core, Service } from '../../core/api/ports.ts'
import type { FoundHost } from '../cluster.schema.ts'
import type { Announcement, Discovery } from './discovery.ts'

const ANNOUNCE_EVERY_MS = 2_000

export interface FoundService extends Service {
  /** Hosts on the network that are not members of this host's cluster, by name. */
  list(): FoundHost[]
}

export function createFoundService(
  core: Pick<Core, 'log' | 'hostId'>,
  options: {
    /** Undefined to disable discovery. */
    discover: (() => Promise<Discovery>) | undefined
    self(): Promise<Announcement>
    isMember(hostId: string): boolean
  },
): FoundService {
  const { discover, self, isMember } = options
  let discovery: Discovery | undefined
  let timer: NodeJS.Timeout | undefined
  const announce = () => {
    self().then(
      host => discovery?.announce(host),
      error => core.log.debug({ err: error }, 'this host cannot be announced yet'),
    )
  }
  return {
    async start() {
      discovery = await discover?.()
      if (discovery === undefined) return
      announce()
      timer = setInterval(announce, ANNOUNCE_EVERY_MS).unref()
    },
    async close() {
      clearInterval(timer)
      await discovery?.close()
    },
    list: () =>
      (discovery?.found() ?? [])
        .filter(({ id }) => id !== core.hostId && !isMember(id))
        .sort((a, b) => a.name.localeCompare(b.name)),
  }
}
