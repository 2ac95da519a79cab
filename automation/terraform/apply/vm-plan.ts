import { hasCode } from '../../client/errors.ts'
import { isAbsent, itemsOf, type Resource, type Setting, type Values, valuesOf } from '../../resources/model.ts'
import { hasUnknown, same, UNKNOWN } from '../plan/compare.ts'
import { acceptedBy, refusalOf } from '../plan/loss.ts'
import { DEVICES } from '../plan/ownership.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import { fatesOf, type Predecessor, replacementRefusal } from '../plan/replacement.ts'
import { requestOf } from '../plan/requests.ts'
import type { Problem } from '../plan/validate.ts'
import { fieldOf, planVm } from '../plan/vm.ts'
import type { Api } from './api.ts'
import { resolveNames, UUID } from './read.ts'
import { readSource, readUserData } from './vm-read.ts'

/** A name may only be ambiguous until this run has created the project's own resource. */
const unlessAmbiguous =
  <T>(fallback: T) =>
  (error: unknown) =>
    hasCode(error, 'invalid_request') ? fallback : Promise.reject(error)

/** Asks the host whether the settings fit together. What refers to other resources is left out: they may not exist yet. */
async function rehearse(api: Api, { settings }: Resource, config: Values, planned: Values): Promise<Problem[]> {
  const isNew = planned.id === UNKNOWN
  const fields = settings.filter(each => each.create && each.update && !each.reference && !DEVICES.includes(each.key))
  const dependsOnOthers = config.clone || config.hostId
  const own = fields.filter(({ key }) => key !== 'cloudInit')
  if ((isNew && dependsOnOthers) || own.some(({ key }) => hasUnknown(config[key]))) return []
  const body = requestOf(own, planned)
  for (const { key } of own) if (!isNew && planned[key] === UNKNOWN) body[key] = null
  try {
    await (isNew
      ? api.run('POST', '/vms?dryRun=true', body)
      : api.change('PATCH', `/vms/${planned.id}`, body, '?dryRun=true'))
    return []
  } catch (error) {
    // Other refusals depend on the moment, or on a token that may only read.
    return hasCode(error, 'invalid_request')
      ? [{ summary: 'The host refuses these settings', detail: error.message }]
      : []
  }
}

/** The network adapters that the VM has, with the networks that the plan gives them. */
async function rewiredNics(api: Api, planned: Values, isKnown: (value: unknown) => boolean): Promise<Values[]> {
  const { nics } = valuesOf((await api.find(`/vms/${planned.id}`))?.config)
  return itemsOf(nics).map(({ id }) => {
    const { networkId } = itemsOf(planned.nics).find(nic => nic.id === id) ?? {}
    return { id, ...(isKnown(networkId) && { networkId }) }
  })
}

/** Asks the host what a change would lose. Like the apply, it only sends what changes: a field may accept a loss. */
async function rehearseLoss(
  api: Api,
  resource: Resource,
  config: Values,
  prior: Values,
  plan: Values,
): Promise<Problem[]> {
  const planned = await resolveNames(api, resource, plan).catch(unlessAmbiguous(plan))
  const changed = resource.settings.filter(each => !same(each, plan[each.key], prior[each.key]))
  const isId = (value: unknown) => typeof value === 'string' && UUID.test(value)
  const own = changed.filter(({ key, create, update }) => create && update && ![...DEVICES, 'cloudInit'].includes(key))
  // What this run has yet to create could also prevent the loss. Terraform plans again before it applies.
  const isOpen = ({ key, reference }: Setting) =>
    hasUnknown(config[key]) || (reference && config[key] && !isId(planned[key]))
  if (own.some(isOpen)) return []
  const body = requestOf(own, planned)
  for (const { key } of own) if (planned[key] === UNKNOWN) body[key] = null
  if (changed.some(({ key }) => key === 'nics')) body.nics = await rewiredNics(api, planned, isId)
  if (Object.keys(body).length === 0) return []
  return await api.change('PATCH', `/vms/${planned.id}`, body, '?dryRun=true').then(
    () => [],
    error => [refusalOf(error) ?? []].flat(),
  )
}

async function unsentUserData(api: Api, config: Values, prior: Values, planned: Values): Promise<Problem[]> {
  const { userData } = valuesOf(config.cloudInit)
  const isSent = planned.secretsVersion !== prior.secretsVersion || planned.cloudInit !== prior.cloudInit
  if (typeof userData !== 'string' || isSent || ((await readUserData(api, prior)) ?? userData) === userData) return []
  const detail =
    'Change secrets_version to send it. If it contains no secrets, use user_data, whose changes are applied.'
  return [{ summary: `user_data_wo differs from the user data of ${prior.name}`, detail, isWarning: true }]
}

/** A replacement deletes first, so a mistyped image would leave nothing. The same run may still create the image. */
async function missingImages(api: Api, { disks }: Values): Promise<Problem[]> {
  const problems: Problem[] = []
  for (const { sourceImageId } of itemsOf(disks)) {
    if (typeof sourceImageId !== 'string' || (await api.find(`/images/${encodeURIComponent(sourceImageId)}`))) continue
    const detail = 'Unless this run creates it first, the VM will be deleted and cannot be created again.'
    problems.push({ summary: `There is no image "${sourceImageId}"`, detail, isWarning: true })
  }
  return problems
}

/** The protections that can select a VM by its id, which the VM that replaces it does not have. */
const BY_ID = [
  { kind: 'filter', path: '/security-groups', noun: 'security group' },
  { kind: 'backup', path: '/backup-jobs', noun: 'backup job' },
  { kind: 'replica', path: '/replications', noun: 'replication' },
]

async function lostProtections(api: Api, { id, name }: Predecessor, config: Values): Promise<Problem[]> {
  const had = [valuesOf((await api.find(`/vms/${id}`))?.state).protections].flat()
  const atRisk = BY_ID.filter(({ kind }) => had.includes(kind) && !acceptedBy(config).includes(kind))
  const problems: Problem[] = []
  for (const { kind, path, noun } of atRisk) {
    const selectsIt = ({ config }: Values) => [valuesOf(config).vmIds, valuesOf(config).vmId].flat().includes(id)
    const reasons = await api.list(path).then(
      items => items.filter(selectsIt).map(each => `The ${noun} ${each.name} selects it by its id.`),
      error =>
        hasCode(error, 'forbidden') ? [`This token cannot see how its ${noun} selects it.`] : Promise.reject(error),
    )
    const advice = `The new VM has another id. If this run gives it the same protection, or to accept the loss, set accept_loss = ["${kind}"].`
    if (reasons.length > 0)
      problems.push({
        summary: `Replacing ${name} would take it out of a ${noun}`,
        detail: [...reasons, advice].join(' '),
      })
  }
  return problems
}

/** In the second plan of a replacement: what it would destroy although nothing has asked for that. */
async function unaskedLoss(
  api: Api,
  { settings }: Resource,
  { memory, config }: PlanInput,
  plan: Plan,
): Promise<Problem[]> {
  const [before, after] = [memory.predecessor, plan.memory?.successor]
  if (!before || !after) return []
  const snapshots = itemsOf((await api.find(`/vms/${before.id}/snapshots`))?.items).map(({ name }) => String(name))
  const fates = fatesOf(fieldOf(settings, 'disks'), before, after, true)
  return [...replacementRefusal(before, after, fates, snapshots), ...(await lostProtections(api, before, config))]
}

/** The plan of a VM, with what only the host knows. */
export async function planVmWithHost(api: Api, resource: Resource, input: PlanInput): Promise<Plan> {
  const { config, prior } = input
  const needsIds = !prior && (config.clone || itemsOf(config.disks).some(({ volumeId }) => !isAbsent(volumeId)))
  const resolved = needsIds ? await resolveNames(api, resource, config).catch(unlessAmbiguous(config)) : input.resolved
  const source = prior
    ? undefined
    : await readSource(api, resource, valuesOf(resolved.clone)).catch(unlessAmbiguous(undefined))
  const plan = planVm(resource, { ...input, resolved }, source)
  plan.problems.push(...(await unaskedLoss(api, resource, input, plan)))
  if (plan.problems.some(each => !each.isWarning)) return plan
  if (plan.replace.length > 0) return { ...plan, problems: [...plan.problems, ...(await missingImages(api, resolved))] }
  if (plan.isChanged) plan.problems.push(...(await rehearse(api, resource, config, plan.state)))
  if (prior && plan.isChanged) plan.problems.push(...(await rehearseLoss(api, resource, config, prior, plan.state)))
  if (prior) plan.problems.push(...(await unsentUserData(api, config, prior, plan.state)))
  return plan
}
