import type { ApiEvent, Task } from '../../../mgmt/api-types.ts'

export type Change = Extract<ApiEvent, { type: 'resource' }>['change']

/** Collected events, which are handled together. */
export type Changes = {
  tasks: Map<string, Task>
  resources: Map<string, Map<string, Change>>
}

export function noChanges(): Changes {
  return { tasks: new Map(), resources: new Map() }
}

/** Adds an event; the last one about a resource counts. */
export function addEvent(changes: Changes, event: ApiEvent): void {
  if (event.type === 'task') {
    changes.tasks.set(event.task.id, event.task)
    return
  }
  const ofKind = changes.resources.get(event.kind) ?? new Map<string, Change>()
  // Created and then updated still means created.
  const isNew = ofKind.get(event.id) === 'created' && event.change === 'updated'
  changes.resources.set(event.kind, ofKind.set(event.id, isNew ? 'created' : event.change))
}

/** Kinds whose counters change when a resource of this kind is created or deleted. */
const COUNTED_BY: Partial<Record<string, readonly string[]>> = {
  vms: ['hosts', 'volumes', 'networks'],
  volumes: ['pools'],
  images: ['pools'],
}

/** Kinds to refresh because `changes` affect their counters. */
export function countingKinds(kind: string, changes: ReadonlyMap<string, Change>): readonly string[] {
  const counted = [...changes.values()].some(change => change !== 'updated')
  return counted ? (COUNTED_BY[kind] ?? []) : []
}

/** Lists of at least this length are patched instead of fetched again. */
const LONG_LIST = 200
/** With more changes than this, fetching the whole list is cheaper. */
const FEW_CHANGES = 20

/** Kinds with single resources at `/<kind>/<id>` and potentially thousands of them. */
const PATCHABLE = ['vms', 'volumes', 'images', 'networks'] as const
export type PatchableKind = (typeof PATCHABLE)[number]

/** True when only the changed resources should be fetched instead of the whole list. */
export function isPatchable(kind: string, listLength: number | undefined, changed: number): kind is PatchableKind {
  return (
    PATCHABLE.some(each => each === kind) &&
    listLength !== undefined &&
    listLength >= LONG_LIST &&
    changed <= FEW_CHANGES
  )
}

/** Replaces or adds the fetched resources in a list, and removes deleted ones (null). */
export function patchList<T extends { id: string }>(list: readonly T[], fetched: ReadonlyMap<string, T | null>): T[] {
  const kept = list.flatMap(old => {
    const now = fetched.get(old.id)
    if (now === undefined) return [old]
    return now === null ? [] : [now]
  })
  const known = new Set(list.map(old => old.id))
  const added = [...fetched].flatMap(([id, now]) => (now !== null && !known.has(id) ? [now] : []))
  return [...kept, ...added]
}

/** Updates the tasks in a list; returns the same list when it contains none of them. */
export function patchTasks(list: Task[], tasks: ReadonlyMap<string, Task>): Task[] {
  return list.some(task => tasks.has(task.id)) ? list.map(task => tasks.get(task.id) ?? task) : list
}
