import type { GrantConfig } from '../../access/grants/grant.schema.ts'
import { isOutsider } from '../../access/grants/outsider.rules.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { InTagProjects } from '../../model/projects/tag-projects.rules.ts'
import { undecidedProjects } from '../../network/isolation/reach/reach.rules.ts'
import { isEarlier, type Scene } from '../../network/isolation/scene.rules.ts'
import { mixedDiskProblems } from '../mixed-disks.rules.ts'
import { isVolumeEncrypted, type RecordOf, type World } from '../world.rules.ts'
import { type UnsafeDefault, UnsafeDefaultId } from './defaults.schema.ts'

/** What the defaults of version 0.2.0 have left unsafe. An update cannot change it without harm, so it is listed. Pure. */

export interface Estate extends Pick<Scene, 'projects' | 'newestEarlierId'> {
  world: World
  /** When the update was confirmed. */
  until: string
  /** Schedules and affinity rules. */
  selections: readonly (ResourceRef & { config: InTagProjects & { tags: readonly string[] } })[]
  grants: readonly { createdAt: string; config: GrantConfig }[]
  memoryLimitPercent: number | null
}

interface Finding {
  title: string
  remedy: string
  /** Empty when there is nothing to do. */
  concerns(estate: Estate, earlierVms: readonly RecordOf<'vms'>[]): readonly ResourceRef[]
}

const MAX_RESOURCES = 100
const refsOf = (kind: string, records: readonly { id: string; name: string }[]) =>
  records.map(({ id, name }) => ({ kind, id, name }))
const MEMORY_SETTINGS = { kind: 'settings', id: 'memory', name: 'Memory settings' }

const FINDINGS: Record<UnsafeDefaultId, Finding> = {
  'mac-spoofing': {
    title: 'Guests can send with any MAC address',
    remedy:
      'Edit their network adapters, and clear Allow MAC spoofing. Nested hosts, bridged containers and routers need it.',
    concerns: (estate, vms) =>
      refsOf(
        'vms',
        vms.filter(({ config }) =>
          config.nics.some(nic => nic.allowMacSpoofing === undefined && isEarlier(estate, nic.id)),
        ),
      ),
  },
  reach: {
    title: 'Projects reach all private networks through NAT',
    remedy: 'Edit each project, and enter the reachable subnets that it needs, or "none".',
    concerns: estate => refsOf('projects', undecidedProjects(estate)),
  },
  tags: {
    title: 'Schedules and affinity rules act on the tagged VMs of every project',
    remedy: 'Edit each, and choose the projects in which its tags match.',
    concerns: ({ selections, projects }) =>
      selections.filter(({ config }) => projects.length > 0 && config.tags.length > 0 && !config.tagProjects),
  },
  'memory-limit': {
    title: 'Hosts can give their VMs more memory than they have',
    remedy: 'A host that runs out of memory kills a VM. Move or shrink VMs, and lower the memory limit to 100 %.',
    concerns: ({ memoryLimitPercent }, vms) =>
      vms.length > 0 && (memoryLimitPercent === null || memoryLimitPercent > 100) ? [MEMORY_SETTINGS] : [],
  },
  'mixed-disks': {
    title: 'Only some disks of these VMs are encrypted, or on shared storage',
    remedy: 'Move the other disks to the same pool. The alert of each VM names them.',
    concerns: ({ world }, vms) =>
      refsOf(
        'vms',
        vms.filter(vm => mixedDiskProblems(world, vm).length > 0),
      ),
  },
  'plain-memory': {
    title: 'Snapshots hold the memory of encrypted VMs in plain text',
    remedy: 'Delete the snapshots with memory of these VMs.',
    concerns({ world, until }, vms) {
      const plain = [...world.snapshots.values()].filter(
        ({ createdAt, config }) =>
          createdAt < until && config.memory && config.disks.some(({ volumeId }) => isVolumeEncrypted(world, volumeId)),
      )
      const ids = new Set(plain.map(({ config }) => config.vmId))
      return refsOf(
        'vms',
        vms.filter(({ id }) => ids.has(id)),
      )
    },
  },
  'outsider-grants': {
    title: 'Users from outside their project have access to these VMs',
    remedy: 'A transfer kept the grants on a VM. Revoke those that are left over, under Settings → Permissions.',
    concerns({ world, grants, until }, vms) {
      const projectOf = (id: string) => projectIdOf(world.vms.get(id) ?? world.folders.get(id) ?? {})
      const all = grants.map(({ config }) => config)
      const left = grants.filter(
        ({ createdAt, config }) => createdAt < until && config.vmId && isOutsider(config, all, projectOf),
      )
      const ids = new Set(left.map(({ config }) => config.vmId))
      return refsOf(
        'vms',
        vms.filter(({ id }) => ids.has(id)),
      )
    },
  },
}

export function unsafeDefaultsOf(estate: Estate): UnsafeDefault[] {
  const earlierVms = [...estate.world.vms.values()].filter(vm => vm.phase === 'ready' && vm.createdAt < estate.until)
  return UnsafeDefaultId.options.flatMap(id => {
    const { concerns, ...texts } = FINDINGS[id]
    const found = concerns(estate, earlierVms).toSorted((a, b) => a.name.localeCompare(b.name))
    const resources = found.slice(0, MAX_RESOURCES).map(({ kind, id, name }) => ({ kind, id, name }))
    return found.length === 0 ? [] : { id, ...texts, resources, total: found.length }
  })
}
