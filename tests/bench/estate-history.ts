import { join } from 'node:path'
import { pino } from 'pino'
import { auditStore } from '../../mgmt/src/auth/audit.ts'
import { DEFAULT_PROJECT_ID } from '../../mgmt/src/core/api/project-id.ts'
import { openRecords } from '../../mgmt/src/core/kinds/record-store.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { openMetricsArchive } from '../../mgmt/src/core/metrics/archive.ts'
import { HOST_SERIES, VM_SERIES } from '../../mgmt/src/core/metrics/series.rules.ts'
import { toBytes } from '../../mgmt/src/core/metrics/slots.ts'
import { openHostDatabase } from '../../mgmt/src/core/store/host-database.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import { taskStore } from '../../mgmt/src/core/tasks/task.store.ts'
import { backlogStore } from '../../mgmt/src/timeline/backlog.store.ts'
import { chainStore } from '../../mgmt/src/timeline/chain.store.ts'
import { entryOfRequest, entryOfTask } from '../../mgmt/src/timeline/entries.rules.ts'
import { monthRecord } from '../../mgmt/src/usage/usage.kind.ts'

const REQUESTS_EACH = 19
const DAY_MS = 86_400_000
const YEAR_MS = 360 * DAY_MS
const [HOUR, HALF_DAY] = [3_600, 43_200]
/** VMs with a year of metrics. The others have six hours, or the file would have gigabytes. */
const WITH_YEAR = 10

interface Subjects {
  hostIds: readonly string[]
  vms: readonly { id: string; name: string }[]
}

/** For each VM, requests throughout the year, and a task in the last weeks. */
function storeRecords(stateDir: string, { vms }: Subjects): void {
  const db = openHostDatabase(join(stateDir, 'host.db'))
  const hostId = db.prepare<[], string>('SELECT host_id FROM chain').pluck().get() ?? ''
  // Records are in the order of their times, so those of the setup have to go.
  db.exec('DELETE FROM chain; DELETE FROM audit; DELETE FROM task')
  const host = { kind: 'hosts', id: hostId, name: 'alpha' }
  const [chains, backlog, tasks] = [chainStore(db, hostId), backlogStore(db), taskStore(db)]
  let now = Date.now() - YEAR_MS
  const audit = auditStore<Task['targets']>(
    db,
    () => now,
    {},
    (record, objects = []) => {
      const changes = [{ field: 'memoryMiB', from: '512', to: '256', hidden: false }]
      chains.append('changes', entryOfRequest(newId(), record, { objects, changes }, host))
      backlog.markChained(record.id)
    },
  )
  backlog.atOnce(() => {
    for (let round = 0; round < REQUESTS_EACH; round++)
      for (const [index, { id, name }] of vms.entries()) {
        now += YEAR_MS / (REQUESTS_EACH * vms.length)
        const request = { from: '192.0.2.7', action: 'vm.update', target: `vms/${id}`, status: 200, requestId: newId() }
        audit.record({ ...request, who: `user-${index % 20}`, outcome: 'ok' }, [{ kind: 'vms', id, name }])
      }
    for (const [index, { id, name }] of vms.entries()) {
      const at = new Date(Date.now() - 28 * DAY_MS * (1 - index / vms.length)).toISOString()
      const task: Task = {
        id: newId(),
        kind: 'vm.start',
        title: `Start ${name}`,
        targets: [{ kind: 'vms', id, name }],
        requestor: 'admin',
        status: 'succeeded',
        progress: null,
        cancellable: false,
        log: [],
        error: null,
        createdAt: at,
        startedAt: at,
        endedAt: at,
      }
      tasks.insert(task)
      chains.append('tasks', entryOfTask(task, host))
    }
  })
  db.close()
}

function storeMetrics(stateDir: string, { hostIds, vms }: Subjects): void {
  const archive = openMetricsArchive(join(stateDir, 'metrics.db'), pino({ enabled: false }))
  const now = Math.floor(Date.now() / 1000)
  const fill = (id: string, series: number, hours: number, halfDays: number) => {
    const averages = toBytes(Float32Array.from({ length: 12 * series }, (_, at) => at % 50))
    const rows = (span: number, from: number, to: number) =>
      Array.from({ length: Math.max(0, to - from) }, (_, at) => {
        return { span, start: now - (now % span) - (from + at + 1) * span, averages }
      })
    archive.merge(id, series, [...rows(HOUR, 0, hours), ...rows(HALF_DAY, 60, halfDays)])
  }
  for (const id of hostIds) fill(id, HOST_SERIES.length, 720, 720)
  for (const [index, { id }] of vms.entries())
    fill(id, VM_SERIES.length, index < WITH_YEAR ? 720 : 6, index < WITH_YEAR ? 720 : 0)
  archive.close()
}

async function storeUsage(stateDir: string, { vms: { length } }: Subjects): Promise<void> {
  const store = openSqliteStore(join(stateDir, 'state.db'))
  const quantities = { cpu: 500 * length, memory: 125 * length, storage: length, snapshots: 0, addresses: 0 }
  for (let back = 1; back <= 12; back++) {
    const month = new Date(Date.UTC(new Date().getUTCFullYear(), new Date().getUTCMonth() - back))
    const accounts = [{ id: DEFAULT_PROJECT_ID, name: 'default', quantities }]
    await openRecords(store, monthRecord).put(month.toISOString().slice(0, 7), { accounts }, 0)
  }
  await store.close()
}

/** Writes a year of audit records, tasks, metrics and usage into the state of a service that does not run. */
export async function storeHistory(stateDir: string, subjects: Subjects): Promise<void> {
  storeRecords(stateDir, subjects)
  storeMetrics(stateDir, subjects)
  await storeUsage(stateDir, subjects)
}
