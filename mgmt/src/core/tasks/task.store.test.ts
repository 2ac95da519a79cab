import { expect, onTestFinished, test } from 'vitest'
import { newId } from '../lib/id.ts'
import { openHostDatabase } from '../store/host-database.ts'
import type { Task } from './task.schema.ts'
import { taskStore } from './task.store.ts'

const target = (kind: string) => ({ kind, id: newId(), name: kind })

test('a target of an unknown kind is stored where no release looks for it, and is read again', () => {
  const db = openHostDatabase(':memory:')
  onTestFinished(() => void db.close())
  const [vm, snapshot, router] = [target('vms'), target('snapshots'), target('routers')]
  const task: Task = {
    id: newId(),
    kind: 'router.create',
    title: 'Create a router',
    targets: [vm, snapshot, router],
    requestor: 'admin',
    status: 'running',
    progress: null,
    cancellable: false,
    log: [],
    error: null,
    createdAt: new Date().toISOString(),
    startedAt: null,
    endedAt: null,
  }
  const tasks = taskStore(db)
  tasks.insert(task)
  expect(tasks.list({ target: router.id, limit: 1 }).items).toEqual([task])
  const body = db.prepare<[], string>('SELECT body FROM task').pluck().get()
  expect(JSON.parse(body ?? '')).toMatchObject({ targets: [vm], laterTargets: [snapshot] })
})
