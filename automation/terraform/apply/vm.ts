import { hasCode } from '../../client/errors.ts'
import { isValues, itemsOf, type Resource, type Values, valuesOf } from '../../resources/model.ts'
import { carriesSecret, hasUnknown, same, UNKNOWN } from '../plan/compare.ts'
import { completed } from '../plan/memory.ts'
import { pairItems } from '../plan/pairing.ts'
import { type Change, requestOf } from '../plan/requests.ts'
import type { Problem } from '../plan/validate.ts'
import type { Api } from './api.ts'
import { isGiven, type Job, type Operations, PLAIN, post } from './operations.ts'
import { pathOf, readExisting, readResource } from './read.ts'
import { applyDevices, inOrderOf } from './vm-devices.ts'

const DEVICES = ['disks', 'nics']
const volumesOf = (vm: Values | undefined) => itemsOf(vm?.disks).map(({ volumeId }) => String(volumeId))

async function setPower({ api, address }: Job, wanted: 'running' | 'off', force: unknown = false): Promise<void> {
  const { power } = await readExisting(api, address)
  if (power === wanted || (wanted === 'off' && power === 'crashed')) return
  const actions = { running: power === 'paused' ? 'resume' : 'start', off: force ? 'stop' : 'shutdown' }
  await api.run('POST', `${pathOf(address)}/actions/${actions[wanted]}`)
}

function needsRestart(vm: Values): boolean {
  const { restartRequired, startedAt } = valuesOf(vm.state)
  const { changedAt } = valuesOf(vm.cloudInit)
  return vm.power === 'running' && (restartRequired === true || Date.parse(`${changedAt}`) > Date.parse(`${startedAt}`))
}

/** Starts or restarts a VM after its changes. */
async function activate(job: Job, wanted: Values, starts: boolean): Promise<void> {
  const { api, address } = job
  const isStale = needsRestart(await readExisting(api, address))
  const restarts = isStale && wanted.restartIfRequired
  if (restarts) await setPower(job, 'off', wanted.forceStop)
  else if (isStale) job.warnings.push(`${wanted.name} needs a restart to apply its changes; see restart_if_required`)
  if (starts || restarts) await setPower(job, 'running')
  while (wanted.waitForAddress) {
    const { power, addresses } = valuesOf((await readExisting(api, address)).state)
    if (power !== 'running' || itemsOf(addresses).length > 0) return
    await api.pause(`an IP address of ${wanted.name}`)
  }
}

async function update(job: Job, { wanted, changed }: Change, current: Values): Promise<void> {
  const among = (...keys: string[]) => changed.filter(({ key }) => keys.includes(key))
  const power = among('power').length > 0 ? wanted.power : undefined
  if (power === 'off') await setPower(job, 'off', wanted.forceStop)
  // Omitting them would keep them.
  if (isValues(wanted.cloudInit) && wanted.cloudInit.otherNetworks === UNKNOWN) wanted.cloudInit.otherNetworks = []
  const apart = among(...DEVICES, 'power', 'hostId')
  await PLAIN.update(job, { wanted, changed: changed.filter(each => !apart.includes(each)) }, current)
  for (const field of among(...DEVICES))
    await applyDevices(job, field, itemsOf(wanted[field.key]), itemsOf(current[field.key]))
  await PLAIN.update(job, { wanted, changed: among('hostId') }, current)
  await activate(job, wanted, power === 'running')
}

/** The request that creates a VM as a clone. Its static address follows with its other settings. */
async function cloneRequest({ api, address }: Job, wanted: Values): Promise<[string, Values]> {
  const fields = address.resource.settings.filter(({ key }) => ['name', 'hostId', 'clone'].includes(key))
  const { clone, ...own } = requestOf(fields, wanted)
  const { vmId, ...options } = valuesOf(clone)
  const source = { ...address, id: String(vmId) }
  const { cloudInit } = await readExisting(api, source)
  return [`${pathOf(source)}/actions/clone`, { ...options, ...own, ...(isValues(cloudInit) && { addresses: 'dhcp' }) }]
}

/** Applies to a new clone what its configuration sets. */
async function customise(job: Job, wanted: Values): Promise<void> {
  const current = await readExisting(job.api, job.address)
  const given = job.address.resource.settings.filter(
    each => each.from && each.key !== 'power' && isGiven(wanted[each.key]),
  )
  for (const field of given) {
    const { key } = field
    const [items, existing] = [itemsOf(wanted[key]), itemsOf(current[key])]
    const pairs = () => pairItems(field, itemsOf(completed(items, null)), existing)
    wanted[key] = DEVICES.includes(key)
      ? pairs().map((pair, index) => (pair === undefined ? items[index] : completed(items[index], existing[pair])))
      : completed(wanted[key], current[key])
  }
  const changed = given.filter(
    each => !same(each, wanted[each.key], current[each.key]) || carriesSecret(each, wanted[each.key]),
  )
  await update(job, { wanted, changed }, current)
}

async function create(job: Job, wanted: Values): Promise<void> {
  const { api, address, memory } = job
  const taken = address.resource.settings.filter(each => each.create)
  const [path, body] = wanted.clone ? await cloneRequest(job, wanted) : ['/vms', requestOf(taken, wanted)]
  try {
    await post(job, path, body)
  } finally {
    const attached = volumesOf(wanted)
    if (address.id) memory.volumes = volumesOf(await readResource(api, address)).filter(id => !attached.includes(id))
  }
  if (wanted.clone) await customise(job, wanted)
  await activate(job, wanted, wanted.power !== 'off' && wanted.template !== true)
}

async function remove(job: Job, current: Values): Promise<void> {
  const { api, address, memory } = job
  if (current.protected) throw new Error(`${current.name} is protected. Apply protected = false first.`)
  const own = volumesOf(current).filter(id => memory.volumes.includes(id))
  const kept = volumesOf(current).filter(id => !own.includes(id))
  await setPower(job, 'off', true)
  await api.change('DELETE', pathOf(address), undefined, `?deleteVolumes=${kept.length === 0}`)
  if (kept.length === 0) return
  for (const id of own) await api.change('DELETE', `/volumes/${id}`)
  job.warnings.push(`Volumes that were not created with ${current.name} have been kept: ${kept.join(', ')}`)
}

function align(actual: Values, expected: Values): Values {
  const disks = inOrderOf(actual.disks, expected.disks)
  const nics = inOrderOf(actual.nics, expected.nics)
  // A host that does not respond is no reason to change its VMs.
  const power = actual.power === 'unknown' && isGiven(expected.power) ? expected.power : actual.power
  return { ...actual, disks, nics, power }
}

export const VM: Operations = { create, update, remove, align }

/** Asks the host whether the settings fit together. What refers to other resources is left out: they may not exist yet. */
export async function rehearseVm(
  api: Api,
  { settings }: Resource,
  config: Values,
  planned: Values,
): Promise<Problem[]> {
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
