import type { Cluster } from '../../cluster/cluster.schema.ts'
import { blocker } from '../../core/api/obstacle.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { FIRST_LEVEL } from '../../core/level/level.rules.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { FeatureContext, Ports } from '../../feature.ts'
import { downtimesOf, shutdownIdsOf } from '../../host/maintenance/maintenance.rules.ts'
import { HostMaintenancePreview } from '../../host/maintenance/maintenance.schema.ts'
import { failoverSettingsRecord } from '../../model/members/failover.kind.ts'
import { runsVms } from '../../model/members/role.rules.ts'
import { effectsOn, whyNotUpdate, whyStay } from './rolling.checks.rules.ts'
import { HostRestartCheck, type RollingCheck } from './rolling.schema.ts'

const isFailoverEnabled = async ({ store }: Pick<Core, 'store'>) =>
  (await openSingleton(store, failoverSettingsRecord).get())?.value.enabled === true

const withLevel = <T extends { level?: number | undefined }>(of: T) => ({ ...of, level: of.level ?? FIRST_LEVEL })

type ClusterMember = Cluster['members'][number]

export interface RollingChecks {
  /** The blockers and warnings for a rolling restart. */
  check(update: boolean): Promise<RollingCheck>
  /** The same for a host alone, as it says itself. Throws `not_found`. */
  readiness(hostId: string, updateBytes?: number): Promise<HostRestartCheck>
  /**
   * The VMs whose shutdown the previews of all hosts announce now. Throws `would_lose` unless the request accepts those
   * of the hosts that restart, apart from `acceptedIds`.
   */
  announcedShutdowns(restarts: (host: ClusterMember) => boolean, acceptedIds?: readonly string[]): Promise<string[]>
}

/** Questions to all hosts before the first one restarts. */
export function rollingChecks({ core }: FeatureContext, ports: Ports): RollingChecks {
  const id = core.hostId

  const readiness: RollingChecks['readiness'] = async (id, updateBytes) => {
    const { state, name } = ports.hosts.get(id).host
    const { running, isOnTrial } = await ports.updates.get(id)
    const task = core.tasks.holder(id)
    const noSpace = updateBytes === undefined ? undefined : await ports.updates.whyNoSpace(id, updateBytes)
    const obstacles = [
      task && `${name} is busy: ${task.title}.`,
      state.live && `${name} runs a live system, and would lose its configuration.`,
      isOnTrial && `Version ${running} of ${name} has not passed its health check yet.`,
      noSpace && `${name}: ${noSpace}`,
    ].filter(obstacle => typeof obstacle === 'string')
    try {
      ports.changes.requireNone(id)
    } catch (error) {
      obstacles.push(`${name}: ${error instanceof Error ? error.message : String(error)}`)
    }
    return { version: running, obstacles }
  }

  const ask = async ({ id: hostId, name }: ClusterMember, updateBytes?: number): Promise<HostRestartCheck> => {
    if (hostId === id) return await readiness(id, updateBytes)
    const query = updateBytes === undefined ? '' : `?updateBytes=${updateBytes}`
    try {
      return HostRestartCheck.parse(
        await askPeer(ports.peers, hostId, { path: `/api/v1/hosts/${hostId}/restart-check${query}` }),
      )
    } catch (error) {
      return { version: '', obstacles: [`${name}: ${error instanceof Error ? error.message : error}`] }
    }
  }

  return {
    readiness,
    async announcedShutdowns(restarts, acceptedIds = []) {
      const previewOf = async ({ id: hostId }: { id: string }) => {
        if (hostId === id) return await ports.maintenance.preview(id)
        const path = `/api/v1/hosts/${hostId}/maintenance`
        return parseStored(HostMaintenancePreview, await askPeer(ports.peers, hostId, { path }))
      }
      const hosts = (await ports.cluster.get()).members.filter(runsVms)
      const previews = await Promise.all(hosts.map(async host => ({ host, preview: await previewOf(host) })))
      const losses = previews.flatMap(({ host, preview }) => (restarts(host) ? downtimesOf(preview) : []))
      checkLoss({ losses: losses.filter(({ resource }) => !acceptedIds.includes(resource.id)) })
      return previews.flatMap(({ preview }) => shutdownIdsOf(preview))
    },
    async check(update) {
      const cluster = await ports.cluster.get()
      const { members } = cluster
      if (members.length < 2) {
        const obstacles = ['This host is not in a cluster. Restart and update it on its own page.']
        return { version: null, hosts: [], obstacles, warnings: [] }
      }
      const staged = update ? await ports.updates.open(id) : undefined
      staged?.file.destroy()
      // The host that was asked has the update, so it is the last one.
      const order = members.toSorted(
        (a, b) => Number(a.id === id) - Number(b.id === id) || a.name.localeCompare(b.name),
      )
      const missing = whyStay(cluster, id)
      const answers = missing.length > 0 ? [] : await Promise.all(order.map(each => ask(each, staged?.sizeBytes)))
      const versionOf = (index: number, known: string) => answers[index]?.version || known
      const hosts = order.map(({ id, name, version }, index) => ({ id, name, version: versionOf(index, version) }))
      const { obstacles, warnings } =
        missing.length > 0 ? { obstacles: [], warnings: [] } : await ports.storage.copies()
      const target = staged && (await ports.updates.get(id)).staged
      const asMember = (host: (typeof hosts)[number]) =>
        withLevel({ ...members.find(({ id }) => id === host.id), ...host })
      const refOf = ({ id, name }: { id: string; name: string }) => ({ kind: 'hosts', id, name })
      const ofUpdate = [
        ...(target?.obstacle === undefined ? [] : [target.obstacle]),
        ...(target && answers.length > 0 ? whyNotUpdate(hosts.map(asMember), withLevel(target)) : []),
      ]
      const obstacleDetails = [
        ...missing.map(text => blocker('cluster_not_ready', text)),
        ...(update && staged === undefined ? [blocker('no_update', 'Upload the update first.')] : []),
        ...order.flatMap((host, index) =>
          (answers[index]?.obstacles ?? []).map(text => blocker('host_not_ready', text, [refOf(host)])),
        ),
        ...ofUpdate.map(text => blocker('unsuitable_update', text)),
        ...obstacles,
      ]
      return {
        version: staged?.version ?? null,
        hosts,
        obstacles: obstacleDetails.map(({ message }) => message),
        ...(obstacleDetails.length > 0 && { obstacleDetails }),
        warnings: [...effectsOn(cluster, await isFailoverEnabled(core)), ...warnings],
      }
    },
  }
}
