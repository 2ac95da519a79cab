import { z } from 'zod'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { HostDisk } from '../disks/disk.schema.ts'
import type { NvmeDriver } from './nvme.driver.ts'
import { createInitiator, type Initiator } from './nvme.initiator.ts'
import { HostNvme, type NvmeConnection, type NvmeSubsystem, type NvmeSubsystemConfig } from './nvme.schema.ts'

const STATE_MS = 5_000
const DISKS_MS = 60_000
const Disks = z.object({ items: z.array(HostDisk) })

const SILENT: NvmeConnection = { status: 'unknown', disks: [], problem: 'This host is not responding.' }
/** A host that has not received the record yet. */
const UNAWARE: NvmeConnection = { status: 'connecting', disks: [], problem: null }

export type NvmeService = ReturnType<typeof createNvmeService>

/** The connections of all hosts to NVMe/TCP subsystems. */
export function createNvmeService(
  core: Pick<Core, 'store' | 'roles' | 'workers' | 'log'>,
  driver: NvmeDriver,
  ports: { readonly hosts: HostPort; readonly peers: MemberPort },
  ownDisks: (hostId: string) => Promise<HostDisk[]>,
) {
  const isOwn = (hostId: string) => ports.hosts.hostIds().includes(hostId)
  const ask = async <T>(hostId: string, topic: string, schema: z.ZodType<T>, timeoutMs: number) => {
    const request = { path: `/api/v1/hosts/${hostId}/${topic}`, signal: AbortSignal.timeout(timeoutMs) }
    return parseStored(schema, await askPeer(ports.peers, hostId, request))
  }

  const whyInUse = async (hostId: string, paths: readonly string[]) => {
    if (paths.length === 0) return undefined
    const disks = isOwn(hostId) ? await ownDisks(hostId) : (await ask(hostId, 'disks', Disks, DISKS_MS)).items
    const reasons = paths.flatMap(path => {
      const disk = disks.find(each => each.path === path)
      // The list omits disks that udev is still waiting for.
      if (disk === undefined) return `${path} is not responding, and may be in use.`
      return disk.usedBy ? `${path}: ${disk.usedBy.problem}` : []
    })
    return reasons[0]
  }

  /** A simulated service manages several hosts. */
  const initiators = new Map<string, Initiator>()
  const initiatorOf = (id: string) => {
    if (!isOwn(id)) throw notFound('host', id)
    const initiator =
      initiators.get(id) ?? createInitiator(core, driver, { id, whyInUse: paths => whyInUse(id, paths) })
    initiators.set(id, initiator)
    return initiator
  }

  /** Asks each host once, and returns the connections of a subsystem by its id. */
  const gather = async () => {
    const ids = [...new Set([...ports.hosts.hostIds(), ...ports.peers.hostIds()])].filter(
      id => !core.roles.isWitness(id),
    )
    const hosts = await Promise.all(
      ids.map(async hostId => ({
        hostId,
        hostName: (isOwn(hostId) ? ports.hosts : ports.peers).hostName(hostId),
        state: await (isOwn(hostId)
          ? initiatorOf(hostId).state()
          : ask(hostId, 'nvme', HostNvme, STATE_MS).catch(() => null)),
      })),
    )
    hosts.sort((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true }))
    return (id: string) =>
      hosts.map(({ state, ...host }) => {
        const { status, disks, problem } = state ? (state.subsystems.find(each => each.id === id) ?? UNAWARE) : SILENT
        return { ...host, status, disks, problem }
      })
  }

  return {
    start: async () => void (await Promise.all(ports.hosts.hostIds().map(id => initiatorOf(id).start()))),
    close: async () => void (await Promise.all(initiators.values().map(each => each.close()))),
    get: async (hostId: string) => await initiatorOf(hostId).state(),
    discover: async (hostId: string, address: string) => await initiatorOf(hostId).discover(address),

    async view(subsystems: Resource<NvmeSubsystemConfig>[]): Promise<NvmeSubsystem[]> {
      const connectionsOf = await gather()
      return subsystems.map(({ revision: _, ...each }) => ({ ...each, state: { hosts: connectionsOf(each.id) } }))
    },

    /** Throws `in_use`. A host that is not responding checks for itself before it disconnects. */
    async requireUnused(id: string) {
      for (const { hostId, hostName, disks } of (await gather())(id)) {
        const reason = await whyInUse(hostId, disks)
        if (reason !== undefined)
          throw new ApiError('in_use', `${hostName} uses this subsystem. ${reason} Remove its pools first.`)
      }
    },
  }
}
