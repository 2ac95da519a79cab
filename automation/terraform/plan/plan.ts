import {
  applies,
  type Field,
  isAbsent,
  isValues,
  itemsOf,
  type Resource,
  type Setting,
  type Values,
  valuesOf,
} from '../../resources/model.ts'
import { attributesOf } from '../attributes.ts'
import { leafAt, same, UNKNOWN } from './compare.ts'
import type { Pairs } from './device-pairing.ts'
import { replacementLoss } from './loss.ts'
import { inHostForm, type Memory } from './memory.ts'
import { pairItems } from './pairing.ts'
import { invalid, type Path, type Problem, validate } from './validate.ts'

/** A list whose entries have been paired with the existing items already. */
export interface PairedList {
  /** Indices beyond the prior state are those of `hidden`. */
  pairs: Pairs
  /** Items that exist outside of the state. */
  hidden: Values[]
  /** Items join or leave the state. */
  isChanged: boolean
}

export interface PlanInput {
  config: Values
  /** The configuration with ids in place of the names that exist. */
  resolved: Values
  prior: Values | null
  memory: Memory
  lists?: Record<string, PairedList>
}

export interface Plan {
  state: Values
  /** The attributes that require a new resource. */
  replace: Path[]
  problems: Problem[]
  isChanged: boolean
  /** What the apply has to know. */
  memory?: Partial<Memory>
}

/** One value as configured, and its path in the prior state, if it has one. */
interface Position {
  config: unknown
  resolved: unknown
  at: string | undefined
}

type Planned = { value: unknown; isChanged: boolean }

/** The `state` of a resource does not depend on these. */
const isInert = ({ key, option }: Setting) => key === 'description' || (option && key !== 'secretsVersion')

function planner({ config: whole, prior, memory, lists = {} }: PlanInput, attributes: Setting[]) {
  const extended = Object.entries(lists)
    .filter(([key]) => Array.isArray(whole[key]))
    .map(([key, { hidden }]) => [key, [...itemsOf(prior?.[key]), ...hidden]])
  const known = prior && { ...prior, ...Object.fromEntries(extended) }
  const stored = known && inHostForm(attributes, known, memory)
  const before = (at: string | undefined) => (at === undefined ? undefined : leafAt(known, at))
  const isClone = !isAbsent(whole.clone)

  function omitted(field: Setting, at: string | undefined): Planned {
    const wasSet = at !== undefined && memory.configured.includes(at)
    const keepsValue = isClone || (field.defaultHasChanged && at !== undefined)
    if (field.default !== undefined && (!keepsValue || wasSet))
      return { value: field.default, isChanged: !same(field, field.default, before(at)) }
    if (at === undefined) return { value: UNKNOWN, isChanged: true }
    const canBeReset = field.nullable || field.list || field.wrapped || at.includes('.')
    return wasSet && canBeReset && !(field.stable && field.list)
      ? { value: UNKNOWN, isChanged: true }
      : { value: before(at), isChanged: false }
  }

  function object({ fields = [], stable }: Field, position: Position): Planned {
    const config = valuesOf(position.config)
    const at = isValues(before(position.at)) ? position.at : undefined
    const members = fields.map(field => ({ field, ...member(field, { ...position, at: at && `${at}.` }) }))
    const isChanged = at === undefined || members.some(each => each.isChanged)
    const isDerived = (field: Field) =>
      isAbsent(config[field.key]) && field.default === undefined && !field.computed && applies(field, config)
    const entries = members.map(({ field, value }) => [
      field.key,
      isChanged && !stable && isDerived(field) ? UNKNOWN : value,
    ])
    return { value: Object.fromEntries(entries), isChanged }
  }

  function list(field: Field, items: unknown[], { resolved, at }: Position): Planned {
    const existing = itemsOf(at && leafAt(stored, at))
    const paired = field.stable ? lists[field.key] : undefined
    const pairs = paired?.pairs ?? pairItems(field, itemsOf(resolved), existing)
    const planned = items.map((config, index) => {
      const pair = field.stable || field.fields?.some(each => each.computed) ? pairs[index] : index
      const itemAt = pair === undefined || at === undefined ? undefined : `${at}.${pair}`
      const item = given(field, { config, resolved: leafAt(resolved, `${index}`), at: itemAt })
      return { value: item.value, isChanged: item.isChanged || pair !== index }
    })
    const isChanged = (paired?.isChanged ?? items.length !== existing.length) || planned.some(each => each.isChanged)
    return { value: planned.map(each => each.value), isChanged }
  }

  function given(field: Field, position: Position): Planned {
    const { config, resolved, at } = position
    if (field.fields && Array.isArray(config)) return list(field, config, position)
    if (field.fields && isValues(config)) return object(field, position)
    const isSame = same(field, config, before(at)) || same(field, resolved, at && leafAt(stored, at))
    return { value: config, isChanged: !isSame }
  }

  /** The `at` of the parent is the prefix of its members' paths. */
  function member(field: Field, parent: Position): Planned {
    const { key } = field
    const config = valuesOf(parent.config)[key]
    const at = parent.at === undefined ? undefined : parent.at + key
    if (field.secret) return { value: null, isChanged: false }
    if (!isAbsent(config) && !field.computed)
      return given(field, { config, resolved: valuesOf(parent.resolved)[key], at })
    return applies(field, valuesOf(parent.config)) ? omitted(field, at) : { value: null, isChanged: false }
  }
  return member
}

/** What a resource will be after its configuration is applied. */
export function planResource(resource: Resource, input: PlanInput): Plan {
  const { config, resolved, prior, memory } = input
  const attributes = attributesOf(resource)
  const member = planner(input, attributes)
  const problems = prior ? [] : validate(attributes, config, true)
  const plan: Plan = { state: {}, replace: [], problems, isChanged: prior === null }
  let affectsState = false
  for (const field of attributes) {
    const { key, name } = field
    const [wanted, before] = [config[key] ?? null, prior?.[key]]
    const planned = member(field, { config, resolved, at: prior ? '' : undefined })
    const isUnreported = memory.unreported.includes(key)
    const isKept = prior && (!planned.isChanged || isUnreported) && (!isAbsent(before) || wanted === null)
    const staysEmpty = wanted === null && planned.value === UNKNOWN && !field.from && !field.computed
    plan.state[key] = field.option || staysEmpty ? wanted : isKept ? before : planned.value
    if (!prior || same(field, plan.state[key], before)) continue
    plan.isChanged = true
    if (!isInert(field)) affectsState = true
    const selectsAnother = !resource.createPath && key === resource.identity?.key
    if (selectsAnother || !(field.update || field.action || field.option || isUnreported)) plan.replace.push([name])
    if (field.growsOnly && typeof wanted === 'number' && wanted < Number(before))
      plan.problems.push(invalid([name], `cannot be reduced from ${before}`))
  }
  plan.problems.push(...replacementLoss(resource, config, plan.replace))
  if (affectsState && 'state' in plan.state) plan.state.state = UNKNOWN
  return plan
}
