import { join } from 'node:path'
import { pino } from 'pino'
import type { Core } from '../core/api/ports.ts'
import { NO_WITNESSES } from '../core/api/roles.ts'
import { createEventHub, type NumberedEventHub } from '../core/events/hub.ts'
import { newId } from '../core/lib/id.ts'
import { openMetricsArchive } from '../core/metrics/archive.ts'
import { parsers } from '../core/parsers/index.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { createTaskRunner, type TaskRunner } from '../core/tasks/task-runner.ts'
import { createWorkers } from '../core/workers/runner.ts'
import { fixedLevel } from './level.ts'

export interface TestCore extends Core {
  tasks: TaskRunner
  events: NumberedEventHub
  close(): Promise<void>
}

/**
 * The real core (store, tasks, events) in memory, for tests of features, or in `directory`. Close it at the end. With the
 * `store` of another one it is a second host on the same records, and leaves the store open.
 */
export function testCore(shared?: Store, directory?: string): TestCore {
  const log = pino({ level: process.env.LOG_LEVEL ?? 'silent' })
  const file = (name: string) => (directory === undefined ? ':memory:' : join(directory, name))
  const store = shared ?? openSqliteStore(file('state.db'))
  const hostDb = openHostDatabase(file('host.db'))
  const events = createEventHub()
  const tasks = createTaskRunner(hostDb, events, log)
  const workers = createWorkers(events, log)
  const metrics = openMetricsArchive(file('metrics.db'), log)
  const hostId = newId()
  return {
    store,
    hostStore: store,
    level: fixedLevel(),
    roles: NO_WITNESSES,
    tasks,
    workers,
    events,
    parsers,
    log,
    metrics,
    clock: { trusted: time => time, recentJump: () => undefined },
    hostId,
    owns: record => record.hostId === hostId,
    async close() {
      await tasks.close(5_000)
      await workers.close()
      if (shared === undefined) await store.close()
      metrics.close()
      hostDb.close()
    },
  }
}

/** For parts that need nothing else of the core. */
export const testWorkers = (log = pino({ level: 'silent' })) => createWorkers(createEventHub(), log)
