import type { Obstacle, TaskAccepted } from '../../../mgmt/api-types.ts'
import { api, getTagged } from '../api/client.ts'
import { isDeclined } from '../api/errors.ts'
import { isOpen } from '../api/task-state.ts'
import { snapshotApi } from '../pages/vms/snapshots/snapshot-api.ts'

/** Waits for a task that a remedy has started. Throws unless it succeeds. */
export type Follow = (started: TaskAccepted) => Promise<void>

/** Removes one obstacle of the VM `id`. `causes` are the ids of its resources. */
export type Fix = (id: string, causes: string[], follow: Follow) => Promise<unknown>

export const ejectIso: Fix = async (id, causes) => {
  const { config, etag } = await getTagged('/vms/{id}', { params: { id } })
  const drives = (['cdromImageId', 'driversImageId'] as const).filter(drive => causes.includes(config[drive] ?? ''))
  const body = Object.fromEntries(drives.map(drive => [drive, null]))
  await api('PATCH', '/vms/{id}', { params: { id }, body, ifMatch: etag })
}

export const resume: Fix = async (id, _causes, follow) =>
  await follow(await api('POST', '/vms/{id}/actions/resume', { params: { id } }))

export const deleteSnapshots: Fix = async (id, causes, follow) => {
  for (const snapshotId of causes) await follow(await snapshotApi.delete(id, snapshotId))
}

export const moveDisksTo =
  (poolId: string): Fix =>
  async (id, volumeIds, follow) =>
    await follow(await api('POST', '/vms/{id}/actions/move-disks', { params: { id }, body: { poolId, volumeIds } }))

export const connectTo =
  (networkId: string): Fix =>
  async (id, causes) => {
    const { config } = await api('GET', '/vms/{id}', { params: { id } })
    for (const nic of config.nics.filter(each => causes.includes(each.networkId)))
      await api('PATCH', '/vms/{id}/nics/{nicId}', { params: { id, nicId: nic.id }, body: { networkId } })
  }

/** Waits for a task, and throws unless it succeeds. */
export async function succeeded(id: string): Promise<void> {
  for (;;) {
    const task = await api('GET', '/tasks/{id}', { params: { id }, query: { wait: 20 } })
    if (task.status === 'succeeded') return
    if (!isOpen(task)) throw new Error(task.error?.message ?? `The task “${task.title}” was cancelled.`)
  }
}

/** Applies a remedy to all VMs at once. A failure does not stop the others; the failures are thrown together. */
export async function fixAll(obstacles: readonly Obstacle[], fix: Fix, onTask: (id: string) => void): Promise<void> {
  // One wait at a time, because browsers open only a few connections to a host.
  let waiting: Promise<unknown> = Promise.resolve()
  const follow: Follow = ({ taskId }) => {
    onTask(taskId)
    const ended = waiting.then(() => succeeded(taskId))
    waiting = ended.catch(() => {})
    return ended
  }
  const byVm = Map.groupBy(obstacles, ({ vmId }) => vmId ?? '')
  const results = await Promise.allSettled(
    [...byVm].map(([vmId, own]) => {
      const causes = new Set(own.flatMap(({ resources }) => resources.map(({ id }) => id)))
      return fix(vmId, [...causes], follow)
    }),
  )
  const errors = results.flatMap((result): Error[] =>
    result.status === 'rejected' && !isDeclined(result.reason) ? [result.reason] : [],
  )
  if (errors.length > 1) throw new Error([...new Set(errors.map(({ message }) => message))].slice(0, 3).join(' '))
  if (errors[0] !== undefined) throw errors[0]
}
