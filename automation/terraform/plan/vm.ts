import { type Field, isAbsent, itemsOf, type Resource, type Values, valuesOf } from '../../resources/model.ts'
import { attributesOf } from '../attributes.ts'
import { awaitsAddress, subnetOf, withAddressLists } from './addresses.ts'
import { same, UNKNOWN } from './compare.ts'
import { inHostForm } from './memory.ts'
import { DEVICES, managedIds } from './ownership.ts'
import { type Plan, type PlanInput, planResource } from './plan.ts'
import { fatesOf, predecessorOf, replacementWarning, successorOf } from './replacement.ts'
import { invalid, type Problem } from './validate.ts'
import { addressFormProblems, planAddresses } from './vm-addresses.ts'
import { planCopies, type Source } from './vm-clone.ts'
import { pairDeviceList, planDisks, withKnownValues } from './vm-devices.ts'

export function fieldOf(fields: Field[] | undefined, key: string): Field {
  const field = fields?.find(each => each.key === key)
  if (field === undefined) throw new Error(`A VM has no setting ${key}.`)
  return field
}

export const ipConfigOf = ({ settings }: Resource): Field => fieldOf(fieldOf(settings, 'nics').fields, 'ipConfig')

function configProblems(resource: Resource, config: Values): Problem[] {
  const { userData, plainUserData } = valuesOf(config.cloudInit)
  const problems = addressFormProblems(ipConfigOf(resource), config)
  if (config.template === true && config.power === 'running')
    problems.push(invalid(['power'], 'cannot be "running" for a template'))
  if (typeof config.waitForSubnet === 'string' && !subnetOf(config.waitForSubnet))
    problems.push(invalid(['wait_for_subnet'], 'must be a subnet with its prefix length, such as 192.0.2.0/24'))
  if (!isAbsent(userData) && !isAbsent(plainUserData))
    problems.push(invalid(['cloud_init', 'user_data'], 'cannot be used with user_data_wo'))
  return problems
}

const sizeProblems = ({ disks }: Values, isNew: (index: number) => boolean): Problem[] =>
  itemsOf(disks).flatMap(({ sizeGiB, volumeId }, index) =>
    isNew(index) && sizeGiB === null && volumeId === null
      ? invalid(['disks', index, 'size_gib'], 'is required for a new disk, unless it has a volume_id')
      : [],
  )

/** A clone gets its settings by a change, which does not take all. */
const identityProblems = ({ settings }: Resource, config: Values): Problem[] =>
  settings
    .filter(each => each.create && !(each.update || each.action || each.option) && !isAbsent(config[each.key]))
    .map(({ name }) => invalid([name], 'cannot be used with clone'))

function planCreation(resource: Resource, input: PlanInput, source: Source | undefined): Plan {
  const { config, resolved } = input
  const plan = planResource(resource, input)
  let copies: number[] | undefined
  plan.problems.push(
    ...(isAbsent(config.clone) ? sizeProblems(config, () => true) : identityProblems(resource, config)),
  )
  for (const field of DEVICES.map(key => fieldOf(resource.settings, key))) {
    const entries = resolved[field.key]
    if (!source || !Array.isArray(entries) || entries.includes(UNKNOWN)) continue
    const { pairs, problems } = planCopies(field, resolved, source)
    plan.problems.push(...problems)
    if (field.key === 'disks') copies = pairs.flatMap((at, index) => (at === undefined ? [] : index))
  }
  plan.memory = { successor: successorOf(input, copies) }
  if (source && isAbsent(config.disks)) {
    // Only the names: the same run may still enlarge or move the disks of the source.
    const unknowns = (fieldOf(resource.settings, 'disks').fields ?? []).map(({ key }) => [key, UNKNOWN])
    plan.state.disks = source.disks.map(({ name }) => ({ ...Object.fromEntries(unknowns), name: name ?? UNKNOWN }))
  }
  planAddresses(ipConfigOf(resource), plan, input, [])
  return plan
}

/** What the host observes stays known unless a change concerns it: other resources may be replaced with it. */
function observedAfter(resource: Resource, planned: Values, prior: Values, changed: string[]): unknown {
  if (isAbsent(prior.state) || changed.includes('power')) return UNKNOWN
  const { fields = [] } = fieldOf(resource.settings, 'nics')
  const connection = fields.filter(({ key }) => ['networkId', 'connected', 'fixedAddress', 'ipConfig'].includes(key))
  const isConnectedAsBefore = (nic: Values) =>
    itemsOf(prior.nics).some(
      each => each.id === nic.id && connection.every(one => same(one, nic[one.key], each[one.key])),
    )
  const nics = itemsOf(planned.nics)
  const areSame =
    planned.nics !== UNKNOWN && nics.length === itemsOf(prior.nics).length && nics.every(isConnectedAsBefore)
  const staysPut = !planned.restartIfRequired && !changed.includes('hostId')
  const known = [
    ...(areSame && !awaitsAddress(planned, prior.state) ? ['addresses'] : []),
    ...(staysPut ? ['hostId', 'hostName', 'startedAt'] : []),
    'power',
    'phase',
  ]
  return Object.fromEntries(
    resource.state.map(({ key }) => [key, known.includes(key) ? valuesOf(prior.state)[key] : UNKNOWN]),
  )
}

function planUpdate(resource: Resource, input: PlanInput, prior: Values): Plan {
  const { config, memory } = input
  const stored = inHostForm(attributesOf(resource), prior, memory)
  const field = fieldOf(resource.settings, 'disks')
  const disks = pairDeviceList(field, input, stored)
  const nics = pairDeviceList(fieldOf(resource.settings, 'nics'), input, stored)
  const plan = planResource(resource, { ...input, lists: { disks, nics } })
  const diskProblems = disks.isAmbiguous ? [] : planDisks(plan, input, disks)
  const predecessor = predecessorOf(field, prior, memory)
  if (plan.replace.length > 0) {
    // Terraform drops the warnings of the second plan, which has the refusals.
    const warning = replacementWarning(predecessor, fatesOf(field, predecessor, successorOf(input), true))
    return { ...plan, memory: { predecessor }, problems: [...plan.problems, ...warning] }
  }
  plan.problems.push(...disks.problems, ...nics.problems, ...diskProblems)
  if (plan.problems.some(each => !each.isWarning)) return plan
  plan.problems.push(...sizeProblems(config, index => disks.pairs[index] === undefined))
  for (const [key, list] of Object.entries({ disks, nics })) {
    if (plan.state[key] !== prior[key]) plan.state[key] = withKnownValues(key, plan, input, list, stored)
  }
  planAddresses(ipConfigOf(resource), plan, input, nics.devices)
  const paired = [disks, nics].flatMap(({ pairs, devices }) => devices.filter((_, at) => pairs.includes(at)))
  const managed = [...new Set([...managedIds(prior, memory), ...paired.map(({ id }) => String(id))])]
  plan.memory = { managed, predecessor }

  const settings = attributesOf(resource).filter(each => !each.computed)
  const changed = settings.filter(each => !same(each, plan.state[each.key], prior[each.key])).map(({ key }) => key)
  // The other form of the addresses may only differ in its spelling of "none".
  for (const key of ['nics', 'cloudInit']) {
    if (!changed.includes(key) && !isAbsent(prior[key])) plan.state[key] = prior[key]
  }
  plan.isChanged = changed.length > 0
  plan.state.state = plan.isChanged ? observedAfter(resource, plan.state, prior, changed) : prior.state
  if (changed.includes('disks') || changed.includes('keepVolumes')) plan.state.deletedWithVm = UNKNOWN
  return plan
}

/** What a VM will be after its configuration is applied. `source` is that of a new clone, if it exists already. */
export function planVm(resource: Resource, given: PlanInput, source?: Source): Plan {
  const input = { ...given, config: withAddressLists(given.config), resolved: withAddressLists(given.resolved) }
  const plan = given.prior ? planUpdate(resource, input, given.prior) : planCreation(resource, input, source)
  return { ...plan, problems: [...configProblems(resource, given.config), ...plan.problems] }
}
