import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { Operation } from '../engine/engine.driver.ts'
import { newestFirst, retained } from '../jobs/retention.rules.ts'
import { onRepository, within } from '../waiting.ts'
import { hostsOf } from './planner.ts'
import type { BackedUpSettings } from './settings.schema.ts'

const FILE = 'settings.json'
const READ_MS = 120_000
const RETENTION = { last: 0, daily: 14, weekly: 0, monthly: 12, yearly: 0 }

/** Topics that are not restored, but that an administrator or a restorer looks up. Support data is free of secrets. */
const FOR_REFERENCE = ['hosts', 'time', 'proxy', 'high-availability', 'backup-targets']

export type SettingsService = ReturnType<typeof createSettingsService>

/** Reports of the settings, from which an administrator rebuilds a site. Each is a snapshot with the id of its host. */
export function createSettingsService(context: BackupContext) {
  const { core, store, ports, engine, repositories, closing } = context

  const collect = async (task: TaskContext) => {
    const report: Record<string, unknown> = { 'host-names': hostsOf(context) }
    const lookedUp = FOR_REFERENCE.map(topic => ({ topic, save: () => ports.supportData[topic]?.(core.hostId) }))
    for (const { topic, save } of [...ports.restorers, ...lookedUp]) {
      try {
        report[topic] = await save()
      } catch (cause) {
        // The other topics are worth keeping.
        const error = messageOf(context, cause)
        report[topic] = { error }
        task.log(`The report lacks the topic ${topic}: ${error}`)
      }
    }
    return Buffer.from(JSON.stringify(report, null, 2))
  }

  const reportsByHost = async ({ config }: StoredTarget, operation: Operation) => {
    const all = await engine.list(await repositories.open(config), operation)
    return Map.groupBy(newestFirst(all.filter(({ files }) => files.includes(FILE))), ({ subject }) => subject)
  }

  const contentOf = async ({ config }: StoredTarget, id: string, operation: Operation) => {
    const file = (await engine.readFiles(await repositories.open(config), id, operation))[FILE]
    if (file === undefined) throw new ApiError('invalid_request', 'This backup is not a settings report.')
    return JSON.parse(String(file)) as Record<string, unknown>
  }

  return {
    report: (target: StoredTarget, id: string) => within(READ_MS, closing, each => contentOf(target, id, each)),

    async save(target: StoredTarget, task: TaskContext): Promise<void> {
      const labels = { name: ports.hosts.get(core.hostId).host.name }
      const request = {
        subject: core.hostId,
        time: new Date().toISOString(),
        labels,
        disks: [],
        files: { [FILE]: await collect(task) },
      }
      await onRepository(context, target, task, repository =>
        engine.backup(repository, request, { signal: task.signal }),
      )
      task.log(`Saved the settings of ${labels.name} to ${target.name}`)
    },

    /** Ids of the old reports of this installation's hosts. */
    async expired(target: StoredTarget, operation: Operation): Promise<string[]> {
      if (!(await store.jobs.list()).some(({ config }) => config.includeSettings)) return []
      const byHost = await reportsByHost(target, operation)
      return ports.peers.hostIds().flatMap(hostId => {
        const reports = byHost.get(hostId) ?? []
        const kept = new Set(retained(reports, RETENTION, 'UTC', Date.now()))
        return reports.filter(each => !kept.has(each)).map(({ id }) => id)
      })
    },

    /** The newest report of each host. */
    read: (target: StoredTarget): Promise<BackedUpSettings> =>
      within(READ_MS, closing, async operation => {
        const newest = [...(await reportsByHost(target, operation)).values()].flatMap(all => all.slice(0, 1))
        if (newest.length === 0)
          throw new ApiError(
            'not_found',
            `"${target.name}" has no settings report. Enable it in a job, and run the job.`,
          )
        const hosts: BackedUpSettings['hosts'] = []
        for (const { id, subject, labels, time } of newest)
          hosts.push({ id, name: labels.name ?? subject, time, settings: await contentOf(target, id, operation) })
        return { hosts }
      }),
  }
}
