import { expect, vi } from 'vitest'
import type { BackupJob } from '../backups/jobs/job.schema.ts'
import type { Vm } from '../model/vms/vm.schema.ts'
import type { Pool, Volume } from '../storage/storage.schema.ts'
import type { ApiClient } from './api-client.ts'

/** What protects VMs, as a user would work it out from the lists of the API. It shares no code with `protection/`. */

const LISTS = [
  'replications',
  'standby-vms',
  'backup-jobs',
  'security-groups',
  'schedules',
  'resource-pools',
  'projects',
  'folders',
]

export type Observation = Awaited<ReturnType<typeof observe>>

export async function observe(api: ApiClient) {
  const list = async (name: string) => (await api.get(`/${name}`)).items
  // The lists of other hosts follow with a delay.
  const isSettled = async () => {
    const volumes: Volume[] = await list('volumes')
    for (const { config, state } of (await list('vms')) as Vm[]) {
      expect(state).toMatchObject({ phase: 'ready', taskId: null })
      for (const { volumeId, poolId } of config.disks)
        expect(volumes.find(({ id }) => id === volumeId)?.config.poolId, volumeId).toBe(poolId ?? 'a pool')
    }
  }
  await vi.waitFor(isSettled, { interval: 10, timeout: 20_000 })
  const lists = Object.fromEntries(await Promise.all(LISTS.map(async name => [name, await list(name)])))
  const [vms, volumes, pools]: [Vm[], Volume[], Pool[]] = await Promise.all([
    list('vms'),
    list('volumes'),
    list('pools'),
  ])
  const [networks, images] = await Promise.all([list('networks'), list('images')])
  const find = (items: { id: string }[], id: unknown) => Object(items.find(each => each.id === id))
  const isEncrypted = (poolId: unknown) => find(pools, poolId).state?.encrypted === true
  const isShared = (poolId: unknown) => find(pools, poolId).config?.shared === true
  const foldersOf = (id: unknown): unknown[] => (id ? [id, ...foldersOf(find(lists.folders, id).parentId)] : [])

  const describe = async ({ id, name, projectId, config, state }: Vm) => {
    const { tags, folderId, disks, nics, restartElsewhere } = config
    const media = [config.cdromImageId, config.driversImageId].filter(Boolean)
    const names = (by: { vmIds: string[]; tags: string[] }) =>
      by.vmIds.includes(id) || by.tags.some(tag => tags.includes(tag))
    const backsUp = ({ config: job }: BackupJob) =>
      job.enabled &&
      !job.excludedVmIds.includes(id) &&
      (job.allVms || names(job) || job.folderIds.some(each => foldersOf(folderId).includes(each)))
    const has = {
      backup: lists['backup-jobs'].some(backsUp),
      filter: lists['security-groups'].some(
        (group: { projectId?: string; config: { mode: string; vmIds: string[]; tags: string[] } }) =>
          group.projectId === projectId && group.config.mode === 'enforce' && names(group.config),
      ),
      encryption: disks.every(({ poolId }) => isEncrypted(poolId)),
      failover:
        restartElsewhere !== false &&
        disks.every(({ poolId }) => isShared(poolId)) &&
        media.every(imageId => isShared(find(images, imageId).config.poolId)) &&
        nics.every(({ networkId }) => find(networks, networkId).config.type === 'bridged'),
      replica: lists.replications.some(
        ({ config }: { config: { vmId: string; enabled: boolean } }) => config.vmId === id && config.enabled,
      ),
    }
    const snapshots: string[] = (await list(`vms/${id}/snapshots`)).map((each: { id: string }) => each.id)
    const placed = { hostId: state.hostId, power: state.power, projectId, folderId, tags, media, snapshots }
    const flags = [restartElsewhere === false, config.template === true, config.protected === true]
    const devices = [disks.map(each => [each.volumeId, each.poolId]), nics.map(each => [each.id, each.networkId])]
    const vm = {
      id,
      isProtected: config.protected === true,
      protections: Object.entries(has).flatMap(([kind, holds]) => (holds ? kind : [])),
      volumeIds: disks.map(({ volumeId }) => volumeId),
      diskIds: disks.map(each => each.id),
      nicIds: nics.map(each => each.id),
      snapshots,
      /** All that could make a later request on it harmless, or impossible. */
      facts: JSON.stringify({ ...placed, flags, devices }),
    }
    return [name, vm] as const
  }

  const described = await Promise.all(vms.toSorted((a, b) => a.name.localeCompare(b.name)).map(describe))
  return {
    vms: Object.fromEntries(described),
    /** Whether each volume is encrypted. */
    volumes: Object.fromEntries(volumes.map(({ id, config }) => [id, isEncrypted(config.poolId)])),
    /** Of all resources that select VMs, or stand in their way. */
    paths: LISTS.flatMap(kind => lists[kind].map(({ name }: { name: string }) => `/${kind}/${name}`)) as string[],
    selections: [...lists['backup-jobs'], ...lists['security-groups'], ...lists.folders, ...lists.projects].map(
      each => each.config ?? each.parentId,
    ),
  }
}

/** The kinds of all losses. New VMs and volumes count as copies of `source`. */
export function lostBetween(before: Observation, after: Observation, source: string): string[] {
  const original = before.vms[source]?.protections ?? []
  const ofVms = Object.entries(after.vms).flatMap(([name, { protections, volumeIds }]) => {
    const copied = volumeIds.length === 0 ? [] : original.filter(kind => kind === 'filter' || kind === 'encryption')
    return (before.vms[name]?.protections ?? copied).filter(kind => !protections.includes(kind))
  })
  const isExposed = Object.entries(after.volumes).some(
    ([id, isEncrypted]) => !isEncrypted && (before.volumes[id] ?? original.includes('encryption')),
  )
  const isDiscarded = Object.values(before.vms).some(
    vm => vm.isProtected && vm.volumeIds.some(id => !(id in after.volumes)),
  )
  return [...new Set([...ofVms, ...(isExposed ? ['encryption'] : []), ...(isDiscarded ? ['data'] : [])])]
}
