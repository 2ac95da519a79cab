import { z } from 'zod'
import type { MemberPort } from '../../core/api/peers.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { askPeer, runOnPeer } from '../../core/tasks/run-on-peer.ts'
import { type HostDisk, HostDisks } from '../disks/disk.schema.ts'
import type { PoolTask } from '../types/pool.types.ts'

/** The other hosts of the cluster, for pools on disks of several hosts. */
export interface PoolPeers {
  /** All hosts that may use the same pools. */
  hostIds(): readonly string[]
  hostName(hostId: string): string
  /** Whether the service of a host responds now. */
  responds(hostId: string): Promise<boolean>
  disksOf(hostId: string): Promise<HostDisk[]>
  /** The ids of all volumes and images that a host reports. Throws `unavailable`. */
  contentsOf(hostId: string): Promise<string[]>
  /** The ids of the volumes of a host's VMs that are not off. Throws `unavailable`. */
  openVolumesOf(hostId: string): Promise<string[]>
  /** Asks another host to add its own disks. Whether they may be of another type was decided for all hosts together. */
  addDisks(hostId: string, poolId: string, disks: readonly string[], task: PoolTask): Promise<void>
}

const RESPONDS_MS = 5_000
/** A busy host may not respond for a moment, which is no reason to undo the work of the others. */
const BUSY = { forMs: 90_000, everyMs: 1_000 }
const Page = z.object({ items: z.array(z.unknown()), nextPage: z.string().optional() })
const Item = z.object({ id: z.string() })
const Vm = z.object({
  config: z.object({ disks: z.array(z.object({ volumeId: z.string() })) }),
  state: z.object({ power: z.string() }),
})

async function listOf<T>(peers: MemberPort, hostId: string, kind: string, schema: z.ZodType<T>): Promise<T[]> {
  const items: T[] = []
  let next: string | undefined = ''
  while (next !== undefined) {
    const path = `/api/v1/${kind}?limit=1000${next && `&pageToken=${encodeURIComponent(next)}`}`
    const page: z.infer<typeof Page> = Page.parse(await askPeer(peers, hostId, { path }))
    items.push(...page.items.map(item => schema.parse(item)))
    next = page.nextPage
  }
  return items
}

async function responds(peers: MemberPort, hostId: string): Promise<boolean> {
  if (!peers.hostIds().includes(hostId)) return false
  try {
    const response = await peers.request(hostId, { path: '/api/v1/', signal: AbortSignal.timeout(RESPONDS_MS) })
    response.resume()
    return true
  } catch {
    return false
  }
}

export const poolPeers = (peers: () => MemberPort): PoolPeers => ({
  hostIds: () => peers().hostIds(),
  hostName: hostId => peers().hostName(hostId),
  responds: hostId => responds(peers(), hostId),
  async disksOf(hostId) {
    return HostDisks.parse(await askPeer(peers(), hostId, { path: `/api/v1/hosts/${hostId}/disks` })).items
  },
  async contentsOf(hostId) {
    const lists = [await listOf(peers(), hostId, 'volumes', Item), await listOf(peers(), hostId, 'images', Item)]
    return lists.flat().map(({ id }) => id)
  },
  async openVolumesOf(hostId) {
    const running = (await listOf(peers(), hostId, 'vms', Vm)).filter(
      ({ state }) => !/^(off|crashed)$/.test(state.power),
    )
    return running.flatMap(({ config }) => config.disks.map(({ volumeId }) => volumeId))
  },
  async addDisks(hostId, poolId, disks, task) {
    const path = `/api/v1/hosts/${hostId}/pools/${poolId}/actions/add-disks`
    await pollUntil(() => responds(peers(), hostId), { ...BUSY, signal: task.signal })
    await runOnPeer(peers(), hostId, { path, body: { disks, allowMixedDisks: true } }, task)
  },
})
