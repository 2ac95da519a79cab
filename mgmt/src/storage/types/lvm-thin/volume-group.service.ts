import type { NeighbourPort } from '../../../cluster/cluster.port.ts'
import { ApiError, notFound } from '../../../core/api/errors.ts'
import type { Core, Requestor } from '../../../core/api/ports.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { HostPort } from '../../../host/overview/host.port.ts'
import { requireHost } from '../../../host/overview/host.rules.ts'
import type { VolumeGroupDriver } from './volume-group.driver.ts'
import { describeGroup, isOffered } from './volume-group.rules.ts'
import type { HostVolumeGroup, ReleaseVolumeGroup } from './volume-group.schema.ts'

export interface VolumeGroupService {
  /** The volume groups that pools can be created in. Throws `not_found`. */
  list(hostId: string): Promise<HostVolumeGroup[]>
  /**
   * Releases a group of a host that no longer exists. Throws `not_found`, `in_use` while that host responds,
   * `invalid_request` without the confirmation.
   */
  release(hostId: string, group: string, request: ReleaseVolumeGroup, requestor: Requestor): Promise<Task>
}

interface GroupPorts {
  readonly hosts: HostPort
  readonly neighbours: NeighbourPort
}

export function createVolumeGroupService(
  core: Pick<Core, 'tasks' | 'events' | 'hostId'>,
  driver: VolumeGroupDriver,
  ports: GroupPorts,
  poolsOfAll: () => Promise<readonly { id: string }[]>,
): VolumeGroupService {
  const readGroups = async (hostId: string) => {
    requireHost(ports.hosts, hostId)
    const [groups, pools, hosts] = await Promise.all([driver.list(), poolsOfAll(), ports.neighbours.hostsAround()])
    return groups
      .filter(group => isOffered(group, pools))
      .map(group => ({ tags: group.tags, shown: describeGroup(group, core.hostId, { hosts, pools }) }))
  }
  /** The tags of a group that can be released. */
  const tagsOf = async (hostId: string, name: string) => {
    const group = (await readGroups(hostId)).find(({ shown }) => shown.name === name)
    if (group === undefined) throw notFound('volume group', name)
    const { owner, problem } = group.shown
    if (owner?.isRunning) throw new ApiError('in_use', `"${name}" cannot be released. ${problem}`)
    return group.tags
  }

  return {
    list: async hostId => (await readGroups(hostId)).map(({ shown }) => shown),

    async release(hostId, name, { confirm }, requestor) {
      await tagsOf(hostId, name)
      if (confirm !== name)
        throw new ApiError(
          'invalid_request',
          `If another host still uses "${name}", all volumes in it will be lost. Confirm with its name: ${name}`,
          { details: { confirm: 'does not match the name of the volume group' } },
        )
      const host = { kind: 'hosts', id: hostId, name: ports.hosts.hostName(hostId) } as const
      const spec = { kind: 'host.release-volume-group', title: `Release volume group ${name}`, targets: [host] }
      return await core.tasks.start({ ...spec, requestor: requestor.name }, async () => {
        // Its host may have been started between the check and the lock.
        await driver.release(name, await tagsOf(hostId, name))
        core.events.resource('hosts', hostId, 'updated')
      })
    },
  }
}
