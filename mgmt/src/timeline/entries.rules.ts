import type { AuditRecord } from '../auth/auth.schema.ts'
import type { ResourceRef } from '../core/api/common.schema.ts'
import { REFUSED_READ } from '../core/api/refused-read.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Alert } from '../model/alerts/alert.schema.ts'
import { TIMING } from '../monitoring/alerts/conditions.rules.ts'
import { recordable } from './changes.rules.ts'
import { DETAIL, type Detail } from './filter.rules.ts'
import { inThePast, phraseOfAction, phraseOfTitle } from './phrases.rules.ts'
import type { FieldChange, TimelineEntry } from './timeline.schema.ts'

const MAX_OBJECTS = 100
const LOG_LINES = 20
const MAX_MESSAGE = 500

const FAILOVERS = new Set(['cluster.failover', 'cluster.fence', 'cluster.recover-vms', 'vm.restart'])
const ROUTINE = /^session\.|\.console\.|\.terminal\.connect|\.(dry-run|plan|compare|pair|read-ovf)$|\.preview/

/** What is known about a request beyond its record in the audit log. The first object is the one that it acts on. */
export interface RequestDetails {
  objects: ResourceRef[]
  changes: FieldChange[]
  taskId?: string | undefined
  message?: string | undefined
}

const ACTORS = new Map([
  ['system', 'The system'],
  ['anonymous', 'An unauthenticated client'],
  ['console', 'A user at the console'],
])
const actor = (user: string) =>
  ACTORS.get(user) ?? user.replace(/^token:/, 'The API token ').replace(/^site:/, 'The site ')

/** The objects in the path of a request: `vms/<id>/disks/<id>`, `users/ada`. */
export function objectsIn(target: string): { kind: string; id: string }[] {
  const parts = target.split('/')
  return parts.flatMap((id, index) => {
    const kind = parts[index - 1]
    const isId = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(id) || (index === 1 && kind === 'users')
    if (kind === undefined || !isId) return []
    return [{ kind: kind === 'members' ? 'hosts' : kind, id: id.replaceAll('%40', '@').replaceAll(/%2B/gi, '+') }]
  })
}

/** Query parameters with which an administrator overrules a safeguard. */
export const CONFIRMATIONS: readonly string[] = ['confirmNotRunning', 'takeFrom']

function detailOf({ who, action, outcome }: AuditRecord, { taskId, changes }: RequestDetails): Detail {
  if (who === 'system') return DETAIL.internal
  if (action === REFUSED_READ) return DETAIL.requests
  const isCovered =
    taskId !== undefined &&
    !changes.some(
      ({ field, from, hidden }) => from !== null || hidden || field === 'acceptLoss' || CONFIRMATIONS.includes(field),
    )
  return outcome === 'ok' && (isCovered || ROUTINE.test(action)) ? DETAIL.requests : DETAIL.events
}

export function entryOfRequest(id: string, record: AuditRecord, details: RequestDetails, host: ResourceRef) {
  const { at, who, action, target, from, status, outcome } = record
  const { objects, changes, taskId, message } = details
  const name = action === REFUSED_READ ? recordable(target) : objects[0]?.name || undefined
  const phrase = phraseOfAction(action, name, changes)
  // Hosts and sites that pair have no login.
  const hasCode = who === 'anonymous' && outcome === 'ok' && /^(cluster|site)\./.test(action)
  // Whether a task succeeds is not known yet.
  const done = status === 202 && taskId !== undefined ? `asked to ${phrase}` : inThePast(phrase)
  const entry: TimelineEntry = {
    id,
    at,
    kind: 'audit',
    status: outcome === 'ok' ? 'succeeded' : outcome,
    sentence: `${hasCode ? 'A host with a valid code' : actor(who)} ${outcome === 'ok' ? done : `tried to ${phrase}`}`,
    message: message === undefined ? null : recordable(message, MAX_MESSAGE),
    user: who,
    host,
    objects: objects.slice(0, MAX_OBJECTS),
    changes,
    request: { id: record.requestId, recordId: record.id, action, target, from, status, ...(taskId && { taskId }) },
  }
  return { ...entry, detail: detailOf(record, details) }
}

export function entryOfTask(task: Task, host: ResourceRef) {
  const { id, kind, createdAt, requestor } = task
  const status = task.status === 'pending' ? 'running' : task.status
  const phrase = phraseOfTitle(recordable(task.title, MAX_MESSAGE))
  const predicate =
    status === 'succeeded' ? inThePast(phrase) : `${status === 'failed' ? 'could not' : 'began to'} ${phrase}`
  const isFailover = FAILOVERS.has(kind)
  const log = task.log.slice(-LOG_LINES).map(({ at, message }) => ({ at, message: recordable(message, MAX_MESSAGE) }))
  const entry: TimelineEntry = {
    id,
    at: task.endedAt ?? createdAt,
    // The new host of a VM does not know whether high availability or a user has recovered it.
    kind: isFailover || kind === 'vm.take-over' ? 'failover' : 'task',
    status,
    sentence: `${isFailover && requestor === 'system' ? 'High availability' : actor(requestor)} ${predicate}`,
    message: task.error && recordable(task.error.message, MAX_MESSAGE),
    user: requestor,
    host,
    objects: task.targets.slice(0, MAX_OBJECTS),
    changes: [],
    task: { id, kind, createdAt, log },
  }
  return { ...entry, detail: DETAIL.events }
}

function entryOfAlert({ kind, severity, title, message, resource, page }: Alert, id: string, at: string) {
  const host = resource.kind === 'hosts' || resource.kind === 'members' ? { ...resource, kind: 'hosts' } : null
  const entry: TimelineEntry = {
    id,
    at,
    kind: 'alert',
    status: severity,
    sentence: title,
    message,
    user: null,
    host,
    objects: [host ?? resource],
    changes: [],
    page,
  }
  // The failed task is listed itself.
  return { ...entry, detail: kind === 'task' && severity !== 'critical' ? DETAIL.requests : DETAIL.events }
}

export const entryOfEscalation = (alert: Alert) =>
  entryOfAlert(alert, `${alert.id}-${Date.parse(alert.changedAt)}-${alert.severity}`, alert.changedAt)

/** When each occurrence was raised, and when it was resolved. */
export const entriesOfAlert = (alert: Alert) =>
  [...alert.earlier, alert].flatMap(({ raisedAt, endedAt }) => {
    const raised = entryOfAlert(alert, `${alert.id}-${Date.parse(raisedAt)}`, raisedAt)
    if (endedAt === null || TIMING[alert.kind].isEvent) return [raised]
    const end = { status: 'resolved', sentence: `Resolved: ${alert.title}`, message: null } as const
    return [raised, { ...raised, ...end, id: `${raised.id}-resolved`, at: endedAt }]
  })
