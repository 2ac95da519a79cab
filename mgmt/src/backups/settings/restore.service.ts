import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Report, RestoreRun } from '../../core/restore/restorer.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import { openPlanner } from './planner.ts'
import {
  chosenFor,
  type Item,
  isPreselected,
  keyOf,
  requireAnswers,
  secretsFor,
  selectedBy,
} from './selection.rules.ts'
import type { RestorableSetting, SettingsRestore } from './settings.schema.ts'
import type { SettingsService } from './settings.service.ts'

export type SettingsRestoreService = ReturnType<typeof createSettingsRestoreService>

interface Order {
  report: Report
  selected: readonly Item[]
  request: SettingsRestore
  by: Requestor
}

const titleOf = ({ restorer, name }: Item) => `${restorer.noun} ${name}`

function viewOf(item: Item): RestorableSetting {
  const { id, restorer, name, status, note, secrets = [], choices = [] } = item
  const { kind, section } = restorer
  return { id, kind, section, name, status, note, secrets, choices, preselected: isPreselected(item) }
}

/**
 * Each kind is planned again when its turn comes, because its settings refer to what the earlier ones have become.
 * A setting that fails stops only those that refer to it, so a second run restores these whole.
 */
async function restoreAll(context: BackupContext, { report, selected, request, by }: Order, task: TaskContext) {
  const planner = await openPlanner(context, report)
  const byId = new Map(selected.map(item => [item.id, item]))
  const failed = new Map<string, Item>()
  const failures: string[] = []
  const fail = (message: string, error: unknown) => {
    failures.push(`${message}: ${messageOf(context, error)}`)
    task.log(failures.at(-1) ?? '')
  }
  const incomplete: { item: Item; lacks: string; complete: Parameters<RestoreRun['later']>[1] }[] = []
  const runOf = (item: Item): RestoreRun => ({
    by,
    signal: task.signal,
    log: task.log,
    secrets: secretsFor(item, request) ?? {},
    isSelected: id => byId.has(id),
    chosen(id, name) {
      const owner = byId.get(id)
      return owner && chosenFor(owner, name, request)
    },
    later: (lacks, complete) => void incomplete.push({ item, lacks, complete }),
  })

  const restore = async (previewed: Item, item: Item | undefined) => {
    const cause = previewed.refersTo?.map(key => failed.get(key)).find(each => each !== undefined)
    if (cause !== undefined) throw new ApiError('illegal_state', `It refers to the ${titleOf(cause)}, which failed.`)
    if (item?.status === 'present') return task.log(`The ${titleOf(item)} is here already`)
    if (item?.create === undefined) throw new ApiError('illegal_state', item?.note ?? 'Its kind cannot be read now.')
    planner.restored(item, await item.create(runOf(item)))
    // The notes of infrastructure say what has to be done beforehand.
    const note = item.restorer.group === 'infrastructure' ? null : item.note
    task.log(`Restored the ${titleOf(item)}${note === null ? '' : `. ${note}`}`)
  }

  let done = 0
  for (const restorer of planner.restorers) {
    const planned = new Map((await planner.plan(restorer)).map(item => [item.id, item]))
    for (const item of selected.filter(each => each.restorer.kind === restorer.kind)) {
      // A second run would not complete them.
      if (incomplete.length === 0) task.signal.throwIfAborted()
      await restore(item, planned.get(item.id)).catch(error => {
        if (incomplete.length === 0) task.signal.throwIfAborted()
        failed.set(keyOf(item), item)
        fail(`The ${titleOf(item)} was not restored`, error)
      })
      task.progress(++done, selected.length)
    }
  }
  for (const { item, lacks, complete } of incomplete)
    await complete(planner.siteFor(item.restorer.group)).catch(error =>
      fail(`The ${titleOf(item)} lacks ${lacks}`, error),
    )
  const more = failures.length > 1 ? ` The log names ${failures.length - 1} more.` : ''
  if (failures.length > 0) throw new ApiError('illegal_state', `${failures[0]}${more}`)
}

/** Creates missing settings from a report, through the restorers of the features. */
export function createSettingsRestoreService(context: BackupContext, settings: SettingsService) {
  const previewOf = async (report: Report) => await (await openPlanner(context, report)).preview()
  return {
    async preview(target: StoredTarget, reportId: string) {
      const all = await previewOf(await settings.report(target, reportId))
      const isInfrastructure = ({ restorer }: Item) => restorer.group === 'infrastructure'
      return {
        infrastructure: all.filter(isInfrastructure).map(viewOf),
        items: all.filter(item => !isInfrastructure(item)).map(viewOf),
      }
    },

    async restore(target: StoredTarget, reportId: string, request: SettingsRestore, by: Requestor) {
      const report = await settings.report(target, reportId)
      const selected = selectedBy(await previewOf(report), request.items)
      if (selected.length === 0) throw new ApiError('illegal_state', 'There is nothing to restore.')
      for (const item of selected) requireAnswers(item, request)
      const spec = { kind: 'backup-target.restore-settings', title: `Restore settings from ${target.name}` }
      return await context.core.tasks.start({ ...spec, targets: [], requestor: by.name, cancellable: true }, task =>
        restoreAll(context, { report, selected, request, by }, task),
      )
    },
  }
}
