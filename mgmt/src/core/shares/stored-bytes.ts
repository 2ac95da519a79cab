import type { Logger } from 'pino'
import { DEFAULT_PROJECT_ID } from '../api/project-id.ts'
import { ALL_RECORDS } from '../kinds/keys.ts'
import { follow } from '../store/follow.ts'
import { bytesOfValue } from '../store/operations.ts'
import type { Operation, Store } from '../store/store.ts'
import { hasShareLeft, ShareError } from './share.rules.ts'
import { SLACK_BYTES } from './writes.rules.ts'

interface Owner {
  projectId: string | undefined
  /** A snapshot, or a record that has the id of a VM in its key, counts for the project of that VM. */
  parentId: string | undefined
}

const ID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/

const isResource = (value: unknown): value is object => 'config' in Object(value)

function ownerOf(key: string, value: unknown): Owner {
  const { projectId, config } = Object(value) as { projectId?: string; config?: { vmId?: string } }
  return { projectId, parentId: config?.vmId ?? ID.exec(key)?.[0] }
}

/** Returns a check that throws when a commit adds to a project that has had its share of `maxBytes`. */
export function storedShares(store: Store, maxBytes: number, options: { signal: AbortSignal; log: Logger }) {
  const records = new Map<string, Owner & { bytes: number }>()
  /** Of the resources in projects, by their ids. */
  const resourceKeys = new Map<string | undefined, string>()
  /** Only from the first change of a customer on, so other installations pay nothing. */
  let following: Promise<void> | undefined

  const note = (key: string, value: unknown) => {
    const id = ID.exec(key)?.[0]
    if (resourceKeys.get(id) === key) resourceKeys.delete(id)
    if (value === undefined) return void records.delete(key)
    records.set(key, { ...ownerOf(key, value), bytes: bytesOfValue(value) })
    if (id !== undefined && isResource(value) && 'projectId' in value) resourceKeys.set(id, key)
  }
  const projectOf = ({ projectId, parentId }: Owner) =>
    projectId ?? records.get(resourceKeys.get(parentId) ?? '')?.projectId ?? DEFAULT_PROJECT_ID

  const requireShare = (projectId: string) => {
    let [own, all] = [0, 0]
    for (const record of records.values()) {
      const of = projectOf(record)
      if (of === projectId) own += record.bytes
      if (of !== DEFAULT_PROJECT_ID) all += record.bytes
    }
    if (hasShareLeft(own, maxBytes - all)) return
    const message = `The settings of this project take ${Math.ceil(own / 1024 ** 2)} MiB, which is its limit. Delete VMs, snapshots or security groups.`
    throw new ShareError('stored settings', 'illegal_state', message)
  }

  /** A task may have changed the machine already, so only its new resources are checked. */
  return async (operations: readonly Operation[], isTask: boolean): Promise<void> => {
    following ??= follow(store, ALL_RECORDS, note, options).catch(error => {
      following = undefined
      throw error
    })
    await following
    for (const { key, value } of operations.filter(each => each.op === 'put')) {
      const projectId = projectOf(ownerOf(key, value))
      if (projectId === DEFAULT_PROJECT_ID) continue
      const adds = isTask
        ? isResource(value) && (await store.get(key)) === undefined
        : bytesOfValue(value) - (records.get(key)?.bytes ?? 0) > SLACK_BYTES
      if (adds) requireShare(projectId)
    }
  }
}
