import { setTimeout as delay } from 'node:timers/promises'
import { callerMay, listedFor } from '../api/access.ts'
import { ApiError } from '../api/errors.ts'
import type { Routes } from '../api/http.ts'
import { operationsOf } from '../api/operations.ts'
import { fromOtherHosts } from '../api/other-hosts.ts'
import { decodePageToken, encodePageToken } from '../api/page.ts'
import { Task, TaskList, TaskListQuery, TaskQuery } from './task.schema.ts'
import type { TaskRunner } from './task-runner.ts'

export const taskRoutes =
  (tasks: TaskRunner): Routes =>
  api => {
    const { route } = operationsOf(api, 'tasks')

    route('GET /tasks', {
      operationId: 'listTasks',
      summary: 'List tasks, newest first',
      query: TaskListQuery,
      response: TaskList,
      permission: 'tasks:read',
      sites: 'open',
      members: 'any',
      shows: 'tasks',
      run: async ({ query, request }) => {
        const { limit, pageToken, status, target } = query
        const before = pageToken === undefined ? undefined : decodePageToken(pageToken)
        const own = tasks.list({ status, target, subjects: request.access?.resourceIds(), before, limit: limit + 1 })
        const others = (await fromOtherHosts<Task>(request, 'tasks'))
          .filter(listedFor(request))
          .filter(
            task =>
              (status === undefined || task.status === status) &&
              (target === undefined || task.targets.some(({ id }) => id === target)),
          )
        const total = own.total + others.length
        // Ids sort by time.
        const items = [...own.items, ...others.filter(({ id }) => before === undefined || id < before)].sort((a, b) =>
          a.id < b.id ? 1 : -1,
        )
        const page = items.slice(0, limit)
        const last = page.at(-1)
        if (last === undefined || items.length <= limit) return { items: page, total }
        return { items: page, total, nextPage: encodePageToken(last.id) }
      },
    })

    route('GET /tasks/:id', {
      operationId: 'getTask',
      summary: 'Get a task',
      query: TaskQuery,
      response: Task,
      permission: 'tasks:read',
      sites: 'open',
      members: 'task',
      shows: 'tasks',
      run: async ({
        request: {
          params: { id },
        },
        request: {
          query: { wait },
        },
      }) => {
        if (wait === 0) return tasks.get(id)
        const timer = new AbortController()
        try {
          await Promise.race([tasks.wait(id), delay(wait * 1000, undefined, { signal: timer.signal, ref: false })])
        } finally {
          timer.abort()
        }
        return tasks.get(id)
      },
    })

    route('POST /tasks/:id/actions/cancel', {
      operationId: 'cancelTask',
      summary: 'Cancel a task',
      response: Task,
      permission: 'tasks:write',
      sites: 'open',
      members: 'task',
      shows: 'tasks',
      audit: 'task.cancel',
      run: ({ id, by, request }) => {
        // Operators may manage VMs, but not cancel an update or an installation.
        if (!callerMay(request, 'settings:write') && tasks.get(id).requestor !== by.name) {
          throw new ApiError('forbidden', 'Only administrators can cancel tasks of other users.')
        }
        return tasks.cancel(id)
      },
    })
  }
