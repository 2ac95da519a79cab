import { ApiError } from '../../core/api/errors.ts'
import type { RestoreGroup } from '../../core/kinds/declarations.ts'
import { inDependencyOrder, settingKey } from '../../core/restore/report.rules.ts'
import type { PlannedSetting, Restorer } from '../../core/restore/restorer.ts'
import type { SettingsRestore } from './settings.schema.ts'

/** Which settings a request restores, and in which order. */

export interface Item extends PlannedSetting {
  readonly restorer: Pick<Restorer, 'kind' | 'noun' | 'section' | 'group'>
}

export const keyOf = ({ restorer, id }: Item): string => settingKey(restorer.kind, id)

const ORDER: readonly RestoreGroup[] = ['infrastructure', 'preselected', 'on-request']

export function inRestoreOrder<R extends Pick<Restorer, 'kind' | 'group' | 'after'>>(restorers: readonly R[]): R[] {
  const byGroup = restorers.toSorted((a, b) => ORDER.indexOf(a.group) - ORDER.indexOf(b.group))
  return inDependencyOrder(byGroup, ({ after }) => byGroup.filter(({ kind }) => after.includes(kind)))
}

/** Whether a setting is restored because a selected one refers to it. Nothing riskier than the selected one is. */
export const bringsAlong = (selected: RestoreGroup, other: RestoreGroup): boolean =>
  other === selected || other === 'preselected'

export const isPreselected = ({ restorer, status }: Item) => status === 'missing' && restorer.group === 'preselected'

/** The requested settings, with the missing ones that they refer to. */
export function selectedBy(plan: readonly Item[], ids: readonly string[] | undefined): Item[] {
  if (ids === undefined) return plan.filter(isPreselected)
  const byId = new Map(plan.map(item => [item.id, item]))
  const byKey = new Map(plan.map(item => [keyOf(item), item]))
  const selected = new Set<Item>()
  for (const id of ids) {
    const item = byId.get(id)
    if (item === undefined) throw new ApiError('invalid_request', `The report has no setting with the id ${id}.`)
    if (item.status === 'blocked') throw new ApiError('illegal_state', `${item.name}: ${item.note}`)
    selected.add(item)
  }
  // The loop also visits what it adds.
  for (const { restorer, refersTo = [] } of selected)
    for (const other of refersTo.flatMap(key => byKey.get(key) ?? []))
      if (bringsAlong(restorer.group, other.restorer.group)) selected.add(other)
  return plan.filter(item => item.status === 'missing' && selected.has(item))
}

export const secretsFor = ({ id }: Item, { secrets = [] }: SettingsRestore) => secrets.find(({ item }) => item === id)

/** The option that a request has chosen, or the default. */
export const chosenFor = (item: Item, name: string, { choices = [] }: SettingsRestore): string | undefined =>
  choices.find(each => each.item === item.id && each.name === name)?.value ??
  item.choices?.find(each => each.name === name)?.default ??
  undefined

/** Throws unless the request supplies every secret, and a valid option for every choice. */
export function requireAnswers(item: Item, request: SettingsRestore): void {
  const refusal = (message: string) => new ApiError('invalid_request', message)
  for (const { field, label } of item.secrets ?? [])
    if (!secretsFor(item, request)?.[field]) throw refusal(`Enter "${label}" to restore ${item.name}.`)
  for (const { name, label, options } of item.choices ?? []) {
    const values = options.map(({ value }) => value)
    if (!values.includes(chosenFor(item, name, request) ?? ''))
      throw refusal(`Choose "${label}" to restore ${item.name}. The options are: ${values.join(', ')}`)
  }
}
