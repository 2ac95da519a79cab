import { expect } from 'vitest'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { BinAction } from '../../vms/bin/bin.service.ts'
import { BY } from '../vms.ts'
import type { WalkCluster } from './cluster.ts'
import type { WalkHost } from './host.ts'

/** The host that a request for an entry of the recycle bin would go to. */
async function hostOf({ hosts }: WalkCluster, entryId: string, action: BinAction): Promise<WalkHost> {
  const up = hosts.filter(({ isUp }) => isUp)
  const hostId = await up[0]?.running.service.bin.hostOf(entryId, action)
  return up.find(({ id }) => id === hostId) ?? up[0] ?? expect.fail('no host is up')
}

/** Newest first. */
export const entriesOf = ({ hosts }: WalkCluster) =>
  (hosts.find(({ isUp }) => isUp)?.running.storage.bin.all() ?? []).toSorted((a, b) => b.id.localeCompare(a.id))

async function onNewest(
  cluster: WalkCluster,
  action: BinAction,
  start: (host: WalkHost['running'], id: string) => Promise<Task>,
) {
  const { id } = entriesOf(cluster)[0] ?? expect.fail('the recycle bin is empty')
  const { running } = await hostOf(cluster, id, action)
  const task = await running.core.tasks.wait((await start(running, id)).id)
  expect(task.error, task.title).toBeNull()
}

export const undoNewest = (cluster: WalkCluster) =>
  onNewest(cluster, 'restore', async ({ service }, id) => {
    const { preview, start } = await service.bin.plan(id, {}, BY)
    expect(preview.differences.filter(line => !/next start/.test(line))).toEqual([])
    return await start(BY)
  })

export const purgeNewest = (cluster: WalkCluster) =>
  onNewest(cluster, 'purge', ({ storage }, id) => storage.bin.purge(id, BY))

export async function emptyBin(cluster: WalkCluster): Promise<void> {
  for (await cluster.settle(); entriesOf(cluster).length > 0; await cluster.settle()) await purgeNewest(cluster)
}
