import type { Core, Service } from '../../core/api/ports.ts'
import type { FoundHost } from '../cluster.schema.ts'
import type { Announcement, Discovery } from './discovery.ts'

/** No event reports the end of the setup, or a new name of the cluster. */
const CHECK_MS = { new: 2_000, cluster: 10_000, ready: 60_000 }

export interface FoundService extends Service, Pick<Discovery, 'search'> {
  /** Hosts on the network that are not members of this host's cluster, by name. */
  list(): FoundHost[]
}

export function createFoundService(
  core: Pick<Core, 'workers' | 'hostId'>,
  options: {
    /** Undefined to disable discovery. */
    discover: (() => Promise<Discovery>) | undefined
    self(): Promise<Announcement>
    isMember(hostId: string): boolean
    onMembershipChange(listener: () => void): void
  },
): FoundService {
  const { discover, self, isMember } = options
  let discovery: Discovery | undefined
  const workers = core.workers.group()
  return {
    async start() {
      discovery = await discover?.()
      if (discovery === undefined) return
      const { wake } = workers.add('discovery', {
        title: 'Announcing this host on the network',
        on: ['hosts', 'members'],
        pauseMs: CHECK_MS.new,
        atOnce: true,
        async run({ again }) {
          const host = await self()
          discovery?.announce(host)
          again(CHECK_MS[host.state])
        },
      })
      options.onMembershipChange(wake)
    },
    async close() {
      await workers.close()
      await discovery?.close()
    },
    search: async signal => (await discovery?.search(signal)) ?? [],
    list: () =>
      (discovery?.found() ?? [])
        .filter(({ id }) => id !== core.hostId && !isMember(id))
        .sort((a, b) => a.name.localeCompare(b.name)),
  }
}
