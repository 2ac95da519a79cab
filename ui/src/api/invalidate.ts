import type { QueryClient, QueryKey } from '@tanstack/react-query'
import type { ApiEvent, Network, Task } from '../../../mgmt/api-types.ts'
import { isListed } from './chosen-project.ts'
import { api } from './client.ts'
import { ApiFailure } from './errors.ts'
import {
  addEvent,
  type Change,
  countingKinds,
  isPatchable,
  noChanges,
  type PatchableKind,
  patchList,
  patchTasks,
} from './list-updates.ts'
import { hostOf } from './shown-names.ts'
import { isOpen } from './task-state.ts'

/** Events arrive in bursts, which are handled together. */
const BATCH_MS = 250
/** Minimum time between two fetches of a long list: 0.2 ms per row, two seconds for 10,000 rows. */
const PAUSE_MS_PER_ROW = 0.2
/** Every host takes part in a request for the timeline. */
const TIMELINE_PAUSE_MS = 2000
/** Tasks that can leave or wait for a pending change, which the banner shows on every page. */
const MAY_NEED_CONFIRMATION = ['certificate.order', 'backup-target.restore-settings']
const PENDING_CHANGES = ['hosts', 'changes']

type Listed = { id: string }

/** The current resource; null when it was deleted. */
async function current(kind: PatchableKind, id: string): Promise<Listed | null> {
  try {
    const item = await api('GET', `/${kind}/{id}`, { params: { id } })
    return isListed(kind, item) ? item : null
  } catch (error) {
    if (error instanceof ApiFailure && error.code === 'not_found') return null
    throw error
  }
}

/**
 * Refreshes queries after events. Short lists are fetched again; in long ones only the changed resources. Requests in
 * progress are not cancelled but repeated afterwards, so that a flood of events can delay updates but not prevent them.
 */
export function createInvalidator(client: QueryClient) {
  let changes = noChanges()
  const stale = new Map<string, QueryKey>()
  const pauseUntil = new Map<string, number>()
  let timer: ReturnType<typeof setTimeout> | undefined

  const arm = () => {
    timer ??= setTimeout(flush, BATCH_MS)
  }
  const mark = (queryKey: QueryKey) => {
    stale.set(JSON.stringify(queryKey), queryKey)
    arm()
  }

  const patch = async (kind: PatchableKind, changed: ReadonlyMap<string, Change>) => {
    const ids = [...changed.keys()]
    const fetched = await Promise.all(
      ids.map(async id => [id, changed.get(id) === 'deleted' ? null : await current(kind, id)] as const),
    )
    client.setQueryData<Listed[]>([kind, 'list'], list => list && patchList(list, new Map(fetched)))
    if (client.getQueryState([kind, 'list', 'all-projects'])) mark([kind, 'list', 'all-projects'])
    // The name of a host's NAT network depends on the whole list.
    if (fetched.some(([, item]) => kind === 'networks' && item !== null && hostOf(item as Network)))
      mark([kind, 'list'])
  }

  const applyResources = (kind: string, changed: ReadonlyMap<string, Change>) => {
    for (const id of changed.keys()) mark([kind, 'one', id])
    // A pending change, whoever has made it, is announced as an update of its host.
    if (kind === 'hosts') mark(PENDING_CHANGES)
    for (const counting of countingKinds(kind, changed)) mark([counting])
    const list = client.getQueryData<Listed[]>([kind, 'list'])
    if (isPatchable(kind, list?.length, changed.size)) patch(kind, changed).catch(() => mark([kind, 'list']))
    else mark([kind, 'list'])
  }

  const applyTasks = (tasks: ReadonlyMap<string, Task>) => {
    if (tasks.size === 0) return
    const shown = new Set<string>()
    client.setQueriesData<Task[]>({ queryKey: ['tasks', 'list'] }, list => {
      for (const task of list ?? []) shown.add(task.id)
      return list && patchTasks(list, tasks)
    })
    for (const task of tasks.values()) {
      client.setQueryData<Task>(['tasks', 'one', task.id], known => known && task)
      if (!shown.has(task.id) || !isOpen(task)) mark(['tasks', 'list'])
      // Snapshots have no events of their own.
      if (task.kind.endsWith('snapshot') && !isOpen(task)) mark(['snapshots'])
      if (MAY_NEED_CONFIRMATION.includes(task.kind)) mark(PENDING_CHANGES)
    }
  }

  const fetchStale = () => {
    const now = Date.now()
    for (const [name, queryKey] of stale) {
      if (client.isFetching({ queryKey }) > 0 || now < (pauseUntil.get(name) ?? 0)) continue
      stale.delete(name)
      const data = client.getQueryData(queryKey)
      if (Array.isArray(data)) pauseUntil.set(name, now + data.length * PAUSE_MS_PER_ROW)
      if (queryKey[0] === 'timeline') pauseUntil.set(name, now + TIMELINE_PAUSE_MS)
      void client.invalidateQueries({ queryKey })
    }
    if (stale.size > 0) arm()
  }

  function flush() {
    timer = undefined
    const { tasks, resources } = changes
    changes = noChanges()
    applyTasks(tasks)
    const isNews = resources.size > 0 || [...tasks.values()].some(task => !isOpen(task))
    if (isNews && client.getQueriesData({ queryKey: ['timeline'], type: 'active' }).length > 0) mark(['timeline'])
    for (const [kind, changed] of resources) applyResources(kind, changed)
    fetchStale()
  }

  return {
    /** Handles an event. */
    handle(event: ApiEvent): void {
      addEvent(changes, event)
      arm()
    },
    /** Refreshes what events keep up to date. The stream replays nothing from before its first connection. */
    catchUp(): void {
      for (const { queryKey } of client.getQueryCache().getAll())
        if (queryKey[1] === 'list' || queryKey[1] === 'one') mark(queryKey.slice(0, 2))
      if (client.getQueryState(PENDING_CHANGES)) mark(PENDING_CHANGES)
    },
    /** Refreshes everything after missed events. */
    refreshAll(): void {
      void client.invalidateQueries()
    },
    close(): void {
      clearTimeout(timer)
    },
  }
}
