import { type Field, itemsOf, type Resource, type Setting, type Values } from '../resources/model.ts'
import type { Api } from './apply/api.ts'
import { IMAGE, planImage } from './apply/image.ts'
import { type Job, type Observation, type Operations, PLAIN } from './apply/operations.ts'
import { addressOf, locate, readExisting, readItem, readResource, resolveNames, withFingerprint } from './apply/read.ts'
import { planToken, TOKEN } from './apply/tokens.ts'
import { VM } from './apply/vm.ts'
import { planVmWithHost } from './apply/vm-plan.ts'
import { attributeName, attributesOf } from './attributes.ts'
import { withAddressLists } from './plan/addresses.ts'
import { carriesSecret, leafAt, mapLeaves, same } from './plan/compare.ts'
import { INFERRED } from './plan/inferred.ts'
import { refusalOf } from './plan/loss.ts'
import {
  completed,
  configuredPaths,
  inHostForm,
  learnedForms,
  type Memory,
  memoryOf,
  refreshed,
} from './plan/memory.ts'
import { DEVICES } from './plan/ownership.ts'
import { type Plan, planResource } from './plan/plan.ts'
import type { Problem } from './plan/validate.ts'
import { planVm } from './plan/vm.ts'

/** A resource as Terraform holds it. */
export interface Instance {
  resource: Resource
  prior: Values | null
  memory: Memory
}

export interface Outcome {
  state: Values | null
  memory: Memory
  problems?: Problem[]
}

const SPECIAL: Record<string, Operations> = { vm: VM, image: IMAGE, token: TOKEN }
const operationsOf = ({ name }: Resource): Operations => SPECIAL[name] ?? PLAIN
const observe = async (api: Api, resource: Resource, observation: Observation) =>
  (await operationsOf(resource).observe?.(api, observation)) ?? observation
const storedOf = ({ resource, prior, memory }: Instance) => inHostForm(attributesOf(resource), prior ?? {}, memory)

export async function refresh(api: Api, instance: Instance): Promise<Outcome> {
  const { resource, prior, memory } = instance
  const actual = await readResource(api, addressOf(resource, storedOf(instance)))
  if (!prior || !actual) return { state: null, memory }
  const seen = await observe(api, resource, { actual, expected: prior, memory })
  return refreshed(attributesOf(resource), seen.expected, seen.actual, seen.memory)
}

/** A provider cannot keep an attribute out of the configuration that `-generate-config-out` writes. */
const PINNED_BY_IMPORT: Problem = {
  isWarning: true,
  summary: 'Remove host_id from a generated configuration',
  detail: 'With host_id, each apply migrates the VM back to that host, which undoes load balancing and failover.',
}

/** `id` is a name or an id, after that of the parent and a slash if there is one. */
export async function importResource(api: Api, resource: Resource, id: string): Promise<Outcome> {
  const parts = id.split('/')
  const parent = resource.parent && parts.shift()
  if (resource.identity && parts.length === 0) throw new Error(`The id must have the form ${id}/NAME.`)
  const address = await locate(api, resource, parent, parts.join('/'))
  const actual = await readExisting(api, address)
  const inferred = INFERRED[resource.name]?.((await readItem(api, address)) ?? {})
  const unreported = attributesOf(resource).filter(
    each => !(each.key in actual || each.secret || each.option || each.computed),
  )
  // A plan may keep a prior value in place of the configured one, but not a prior `null`.
  const blanks = unreported.filter(each => each.type === 'string' && !each.list).map(({ key }) => [key, ''])
  const memory = { ...memoryOf(), unreported: unreported.map(({ key }) => key) }
  // The resource manages the devices that a VM has now, and not those that are added later.
  const managed = DEVICES.flatMap(key => itemsOf(actual[key]).map(({ id }) => String(id)))
  return {
    state: { ...Object.fromEntries(blanks), ...inferred, ...actual },
    memory: resource.name === 'vm' ? { ...memory, managed, configured: DEVICES } : memory,
    problems: resource.name === 'vm' ? [PINNED_BY_IMPORT] : [],
  }
}

/** Without `api`, the provider's own settings are not known yet. */
export async function plan(api: Api | undefined, instance: Instance, config: Values): Promise<Plan> {
  const { resource, prior, memory } = instance
  const named =
    api && prior ? await resolveNames(api, resource, config, { state: prior, stored: storedOf(instance) }) : config
  const input = { config, resolved: resource.name === 'certificate' ? withFingerprint(named) : named, prior, memory }
  if (resource.name === 'image') return await planImage(resource, input)
  if (resource.name === 'token') return planToken(resource, input)
  if (resource.name !== 'vm') return planResource(resource, input)
  return api ? await planVmWithHost(api, resource, input) : planVm(resource, input)
}

const refersToOthers = (field: Field): boolean =>
  field.reference !== undefined || (field.fields ?? []).some(refersToOthers)

/** Applies the difference between the prior state and the plan, and returns the settings that it has written. */
async function update(job: Job, instance: Instance, planned: Values, wanted: Values): Promise<Setting[]> {
  const { resource, prior } = instance
  const stored = job.prior
  // The devices that this change takes over are not in the state yet.
  const { managed: _, ...memory } = instance.memory
  const actual = await readExisting(job.api, job.address)
  const { actual: current } = await observe(job.api, resource, { actual, expected: stored, memory })
  const resends = (each: Setting) =>
    planned.secretsVersion !== prior?.secretsVersion && carriesSecret(each, wanted[each.key])
  const changed = resource.settings.filter(
    each => !each.option && (resends(each) || !same(each, planned[each.key], prior?.[each.key])),
  )
  for (const each of changed) {
    const now = current[each.key]
    if (resends(each) && !each.update && !each.action)
      job.warnings.push(`${attributeName(each)} is only used when the resource is created, and was not changed`)
    // Deleting a resource earlier in this run also removes references to it.
    const isGuarded = each.from && (each.stable || !refersToOthers(each))
    const idsOnly =
      each.stable && each.list ? { ...each, fields: (each.fields ?? []).filter(one => one.computed) } : each
    if (isGuarded && !same(idsOnly, now, stored[each.key]) && !same(each, now, wanted[each.key]))
      throw new Error(`${each.name} was changed on the host after the plan was made. Plan again.`)
  }
  await operationsOf(resource).update(job, { wanted, changed }, current)
  return changed
}

async function carryOut(job: Job, instance: Instance, planned: Values, config: Values): Promise<Outcome> {
  const { resource, prior, memory } = instance
  const withSecrets = mapLeaves(attributesOf(resource), planned, (field, value, path) =>
    field.secret ? leafAt(config, path) : value,
  )
  const wanted = await resolveNames(job.api, resource, withSecrets)
  if (!prior) {
    job.address = addressOf(resource, wanted)
    await operationsOf(resource).create(job, wanted)
  }
  const written = prior ? await update(job, instance, planned, wanted) : resource.settings
  const seen = await observe(job.api, resource, {
    actual: await readExisting(job.api, job.address),
    expected: wanted,
    memory,
  })
  const actual = { ...seen.actual, ...job.issued }
  const applied = resource.name === 'vm' ? withAddressLists(config) : config
  const hostForms = learnedForms(written, applied, actual, memory)
  return {
    state: completed(planned, actual) as Values,
    memory: { ...seen.memory, hostForms, configured: configuredPaths(applied) },
  }
}

/** Whatever exists after a failure has to be in the state, even if the host no longer responds. */
async function remains({ api, address, issued }: Job, instance: Instance, planned: Values | null): Promise<Outcome> {
  const { resource, memory } = instance
  const isCreated = resource.createPath && address.id
  const prior = instance.prior ?? (isCreated ? (completed(planned, { id: address.id, ...issued }) as Values) : null)
  if (prior === null) return { state: null, memory }
  return await refresh(api, { ...instance, prior }).catch(() => ({ state: prior, memory }))
}

export async function apply(api: Api, instance: Instance, planned: Values | null, config: Values): Promise<Outcome> {
  const { resource, memory } = instance
  const prior = storedOf(instance)
  const job: Job = { api, address: addressOf(resource, prior), prior, memory, issued: {}, warnings: [] }
  const warnings = () => job.warnings.map(summary => ({ summary, isWarning: true }))
  try {
    if (planned) return { ...(await carryOut(job, instance, planned, config)), problems: warnings() }
    // Settings cannot be deleted, and keep their values.
    const current = resource.deletable && (await readResource(api, job.address))
    if (current) await operationsOf(resource).remove(job, current)
    return { state: null, memory, problems: warnings() }
  } catch (error) {
    return {
      ...(await remains(job, instance, planned)),
      problems: [...warnings(), refusalOf(error, planned === null) ?? { summary: (error as Error).message }],
    }
  }
}
