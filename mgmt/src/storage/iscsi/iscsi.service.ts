import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { requireHost } from '../../host/overview/host.rules.ts'
import type { PoolPort } from '../storage.port.ts'
import type { IscsiDriver, Session } from './iscsi.driver.ts'
import { keepConnected } from './iscsi.reconnect.ts'
import { connectionState, parsePortal, poolOn, portalText, usablePortals, usedText } from './iscsi.rules.ts'
import type {
  ConnectTarget,
  DiscoverTargets,
  FoundTargets,
  HostIscsi,
  IscsiTarget,
  TargetConfig,
} from './iscsi.schema.ts'
import { iscsiStore, type StoredTarget } from './iscsi.store.ts'

export interface IscsiService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<HostIscsi>
  /** The targets that a storage system offers a host. Throws `unavailable` with the reason. */
  discover(hostId: string, request: DiscoverTargets): Promise<FoundTargets>
  /**
   * Connects a host to a target permanently. Another portal of a connected target is an additional path. When no portal
   * responds, the target is not stored; with `keep`, it is, and the host tries again.
   */
  connect(
    hostId: string,
    wanted: ConnectTarget,
    requestor: Requestor,
    how?: { keep?: boolean },
  ): Promise<{ id: string; task: Task }>
  /** Why a target cannot be disconnected: one of its disks is in use. Throws `not_found`. */
  whyInUse(hostId: string, id: string): Promise<string | undefined>
  /** Throws `not_found`, and `in_use` while a disk of the target is in use. */
  disconnect(hostId: string, id: string, requestor: Requestor): Promise<Task>
  /** Finds disks that were added on the storage system, and new sizes. */
  rescan(hostId: string): Promise<HostIscsi>
}

const DISCOVER_MS = 20_000

const unique = (texts: readonly string[]): string[] => [...new Set(texts)]

function viewOf({ id, config }: StoredTarget, sessions: readonly Session[], problem: string | undefined): IscsiTarget {
  const own = sessions.filter(({ target }) => target === config.target)
  const portals = config.portals.map(address => ({
    address,
    connected: own.some(({ portal, isConnected }) => isConnected && portalText(portal) === address),
  }))
  const state = connectionState(portals)
  return {
    id,
    target: config.target,
    state,
    portals,
    user: config.user,
    disks: unique(own.flatMap(({ disks }) => disks)).sort(),
    problem: state === 'connected' ? null : (problem ?? null),
  }
}

export function createIscsiService(
  core: Pick<Core, 'hostStore' | 'tasks' | 'workers' | 'log'>,
  driver: IscsiDriver,
  hosts: HostPort,
  storage: () => Pick<PoolPort, 'poolsOnDisks'>,
  { retryMs = 30_000 }: { retryMs?: number } = {},
): IscsiService {
  const store = iscsiStore(core.hostStore)
  const connections = keepConnected(core, driver, store, hosts, retryMs)

  const get = async (hostId: string): Promise<HostIscsi> => {
    requireHost(hosts, hostId)
    const [initiatorName, sessions, targets] = await Promise.all([
      driver.initiatorName(hostId),
      driver.sessions(hostId),
      store.list(hostId),
    ])
    const views = targets.map(async each => {
      const mutualUser = (await store.loginOf(each))?.mutual?.user
      return { ...viewOf(each, sessions, connections.problemOf(each.id)), ...(mutualUser && { mutualUser }) }
    })
    return { initiatorName, targets: await Promise.all(views) }
  }
  const find = async (hostId: string, id: string): Promise<StoredTarget> => {
    requireHost(hosts, hostId)
    const stored = (await store.list(hostId)).find(each => each.id === id)
    if (stored === undefined) throw notFound('iSCSI target', id)
    return stored
  }
  const whyInUse = async (hostId: string, { config: { target } }: StoredTarget): Promise<string | undefined> => {
    const sessions = (await driver.sessions(hostId)).filter(each => each.target === target)
    const pool = poolOn(unique(sessions.flatMap(({ disks }) => disks)), await storage().poolsOnDisks())
    if (pool) return `The pool "${pool.ref.name}" is on a disk of this target. Remove it first.`
    const disk = await driver.usedDisk(hostId, target)
    return disk && usedText(disk)
  }
  const taskFor = (hostId: string, kind: string, title: string, requestor: Requestor) => ({
    kind,
    title,
    requestor: requestor.name,
    targets: [{ kind: 'hosts' as const, id: hostId, name: hosts.hostName(hostId) }],
  })

  return {
    start: connections.start,
    close: connections.close,
    get,

    async discover(hostId, { address, chap }) {
      requireHost(hosts, hostId)
      const portal = parsePortal(address)
      if ('problem' in portal) throw new ApiError('invalid_request', `Check the address: ${portal.problem}.`)
      await driver.initiatorName(hostId)
      const found = await driver.discover(hostId, portal, chap, AbortSignal.timeout(DISCOVER_MS))
      return {
        items: unique(found.map(({ target }) => target)).map(target => ({
          target,
          portals: usablePortals(
            found.filter(each => each.target === target).map(each => each.portal),
            portal,
          ),
        })),
      }
    },

    async connect(hostId, { target, portals, chap }, requestor, { keep = false } = {}) {
      requireHost(hosts, hostId)
      const before = (await store.list(hostId)).find(({ config }) => config.target === target)
      const id = before?.id ?? newId()
      const config: TargetConfig = {
        target,
        portals: unique([...(before?.config.portals ?? []), ...portals]),
        user: chap?.user ?? before?.config.user ?? null,
      }
      const title = `Connect ${hosts.hostName(hostId)} to ${target}`
      const task = await core.tasks.start(taskFor(hostId, 'host.connect-iscsi', title, requestor), async context => {
        const earlier = before && (await store.loginOf(before))
        const stored = { id, hostId, config }
        await store.put(stored, chap ?? earlier)
        const problems = await connections.connect(stored, context.signal)
        for (const problem of problems) context.log(problem.message)
        if (problems.length < config.portals.length) {
          const sessions = (await driver.sessions(hostId)).filter(each => each.target === target)
          const isProven = sessions.some(({ portal }) => portals.includes(portalText(portal)))
          // The other paths need the password that they were connected with, at the latest when the host starts.
          if (before && chap && !isProven)
            await store.put({ ...stored, config: { ...config, user: before.config.user } }, earlier)
          return
        }
        if (keep) throw problems[0]
        // No portal responded with the new settings: the previous ones are restored.
        if (before) await store.put(before, earlier)
        else await connections.forget(stored)
        throw problems[0]
      })
      return { id, task }
    },

    whyInUse: async (hostId, id) => await whyInUse(hostId, await find(hostId, id)),

    async disconnect(hostId, id, requestor) {
      const stored = await find(hostId, id)
      const reason = await whyInUse(hostId, stored)
      if (reason !== undefined) throw new ApiError('in_use', reason)
      const title = `Disconnect ${hosts.hostName(hostId)} from ${stored.config.target}`
      return await core.tasks.start(taskFor(hostId, 'host.disconnect-iscsi', title, requestor), () =>
        connections.forget(stored),
      )
    },

    async rescan(hostId) {
      requireHost(hosts, hostId)
      await driver.rescan(hostId)
      return await get(hostId)
    },
  }
}
