import { isOnlyUnderWay } from '../../../mgmt/src/vms/hardware/under-way.rules.ts'
import { isValues, itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import { awaitsAddress } from '../plan/addresses.ts'
import { carriesSecret, same } from '../plan/compare.ts'
import type { Pairs } from '../plan/device-pairing.ts'
import { completed } from '../plan/memory.ts'
import { DEVICES, ownVolumes } from '../plan/ownership.ts'
import { type Fate, fatesOf, predecessorOf } from '../plan/replacement.ts'
import { type Change, requestOf } from '../plan/requests.ts'
import { fieldOf } from '../plan/vm.ts'
import { planCopies } from '../plan/vm-clone.ts'
import { awaitListed, type Carried, clearNotes, findCarried, noteCarried } from './handover.ts'
import { isGiven, type Job, type Operations, PLAIN, post } from './operations.ts'
import { pathOf, readExisting, readResource } from './read.ts'
import { applyCloudInit, applyDevices, changeVolume, withUserData } from './vm-devices.ts'
import { observeVm, readSource } from './vm-read.ts'

const volumesOf = (vm: Values | undefined) => itemsOf(vm?.disks).map(({ volumeId }) => String(volumeId))

async function setPower(job: Job, wanted: 'running' | 'off', force: unknown = false): Promise<void> {
  const { api, address } = job
  const { name, power } = await readExisting(api, address)
  const act = (action: string) => api.run('POST', `${pathOf(address)}/actions/${action}`)
  if (power === wanted || (wanted === 'off' && power === 'crashed')) return
  if (wanted === 'running') return await act(power === 'paused' ? 'resume' : 'start')
  if (force) return await act('stop')
  if (power === 'shutting-down') return await api.pause(`${name} to shut down`).then(() => setPower(job, wanted))
  if (power === 'paused') await act('resume')
  await act('shutdown').catch((error: Error) => {
    throw new Error(`${error.message} To stop ${name} without a shutdown, apply force_stop = true.`)
  })
}

const needsRestart = (vm: Values): boolean => vm.power === 'running' && valuesOf(vm.state).restartRequired === true

/** Starts or restarts a VM after its changes. */
async function activate(job: Job, wanted: Values, starts: boolean): Promise<void> {
  const { api, address } = job
  while (isOnlyUnderWay(valuesOf((await readExisting(api, address)).state)))
    await api.pause(`${wanted.name} to resize its memory`)
  const isStale = needsRestart(await readExisting(api, address))
  const restarts = isStale && wanted.restartIfRequired
  if (restarts) await setPower(job, 'off', wanted.forceStop)
  else if (isStale) job.warnings.push(`${wanted.name} needs a restart to apply its changes; see restart_if_required`)
  if (starts || restarts) await setPower(job, 'running')
  if (!wanted.waitForAddress && !wanted.waitForSubnet) return
  const where = wanted.waitForSubnet ? ` in ${wanted.waitForSubnet}` : ''
  while (awaitsAddress(wanted, (await readExisting(api, address)).state))
    await api.pause(`an IP address of ${wanted.name}${where}`)
}

async function update(job: Job, { wanted, changed }: Change, current: Values): Promise<void> {
  const among = (...keys: string[]) => changed.filter(({ key }) => keys.includes(key))
  const power = among('power').length > 0 ? wanted.power : undefined
  if (power === 'off') await setPower(job, 'off', wanted.forceStop)
  const apart = among(...DEVICES, 'cloudInit', 'power', 'hostId')
  await PLAIN.update(job, { wanted, changed: changed.filter(each => !apart.includes(each)) }, current)
  for (const field of among(...DEVICES))
    await applyDevices(job, field, itemsOf(wanted[field.key]), itemsOf(job.prior[field.key]))
  if (among('nics', 'cloudInit').length > 0) await applyCloudInit(job, wanted, among('cloudInit').length > 0)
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

/** By list, which entry describes which device of the source. Throws before a copy is made in vain. */
async function pairWithSource({ api, address, warnings }: Job, wanted: Values): Promise<Record<string, Pairs>> {
  const given = valuesOf(completed(wanted, null))
  const source = await readSource(api, address.resource, valuesOf(given.clone))
  if (source === undefined) throw new Error(`The source of ${wanted.name}, or its snapshot, does not exist.`)
  const lists = address.resource.settings.filter(({ key }) => DEVICES.includes(key) && isGiven(wanted[key]))
  const entries = lists.map(field => {
    const { pairs, problems } = planCopies(field, given, source)
    const refusal = problems.find(each => !each.isWarning)
    if (refusal) throw new Error(refusal.detail)
    // The plan of a replacement, or of a source that did not exist yet, could not show them.
    warnings.push(...problems.map(({ summary }) => summary))
    return [field.key, pairs]
  })
  return Object.fromEntries(entries)
}

/** Applies to a new clone what its configuration sets. */
async function customise(job: Job, wanted: Values, pairs: Record<string, Pairs>): Promise<void> {
  const current = await readExisting(job.api, job.address)
  const given = job.address.resource.settings.filter(
    each => each.from && each.key !== 'power' && isGiven(wanted[each.key]),
  )
  for (const { key } of given) {
    const items = itemsOf(wanted[key])
    const copyAt = (at: number | undefined, index: number) =>
      at === undefined ? items[index] : completed(items[index], itemsOf(current[key])[at])
    wanted[key] = pairs[key]?.map(copyAt) ?? completed(wanted[key], current[key])
  }
  const changed = given.filter(
    each => !same(each, wanted[each.key], current[each.key]) || carriesSecret(each, wanted[each.key]),
  )
  // A new VM has no backups or availability to lose. It must stay as filtered and encrypted as its source.
  const api = job.api.accepting('backup', 'failover')
  await update({ ...job, api, prior: current }, { wanted, changed }, current)
}

/** An entry that attaches a volume. Its size and its pool follow when the VM exists. */
const attaching = (
  { sizeGiB: _s, poolId: _p, provisioning: _t, sourceImageId: _i, ...entry }: Values,
  volumeId: string,
) => ({
  ...entry,
  volumeId,
})

/** Gives the disks of the predecessor the sizes and pools of their `entries`. */
async function takeOver(job: Job, entries: Values[], carried: Carried[]): Promise<void> {
  await clearNotes(job.api, carried)
  const disks = itemsOf((await readExisting(job.api, job.address)).disks)
  for (const { index, volumeId } of carried)
    await changeVolume(job, entries[index] ?? {}, disks.find(disk => disk.volumeId === volumeId) ?? {})
}

async function create(job: Job, wanted: Values): Promise<void> {
  const { api, address, memory } = job
  const { settings } = address.resource
  const taken = settings.filter(each => each.create)
  const pairs = wanted.clone ? await pairWithSource(job, wanted) : undefined
  const entries = itemsOf(wanted.disks)
  const carried = await findCarried(job, wanted, pairs?.disks)
  for (const { index, volumeId } of carried)
    wanted.disks = itemsOf(wanted.disks).with(index, attaching(entries[index] ?? {}, volumeId))
  // Only its own host can attach a volume. For a VM that is no clone, the cluster knows which that is.
  const placed = carried[0] ? { ...wanted, hostId: pairs && carried[0].hostId } : wanted
  const cloudInit = isValues(wanted.cloudInit) ? withUserData(wanted.cloudInit, null) : wanted.cloudInit
  const [path, body] = pairs ? await cloneRequest(job, placed) : ['/vms', requestOf(taken, { ...placed, cloudInit })]
  try {
    await post(job, path, body)
  } finally {
    const vm = address.id ? await readResource(api, address) : undefined
    const attached = itemsOf(wanted.disks).map(({ volumeId }) => volumeId)
    // The host keeps the order of the request.
    for (const key of pairs ? [] : DEVICES) {
      for (const [index, device] of itemsOf(wanted[key]).entries()) device.id = itemsOf(vm?.[key])[index]?.id
    }
    // A clone has only copies.
    const created = volumesOf(vm).filter((_, index) => pairs || !isGiven(attached[index]))
    memory.volumes = [...created, ...carried.map(({ volumeId }) => volumeId)]
    memory.copies = pairs ? created : []
    memory.managed = DEVICES.flatMap(key => itemsOf(vm?.[key]).map(({ id }) => String(id)))
  }
  if (pairs) await customise(job, wanted, pairs)
  if (carried.length > 0) {
    await takeOver(job, entries, carried)
    const changed = [fieldOf(settings, 'hostId')]
    await PLAIN.update(job, { wanted, changed }, await readExisting(api, address))
  }
  await activate(job, wanted, wanted.power !== 'off' && wanted.template !== true)
}

/** What becomes of the volumes that the resource has created, if a new VM replaces it. */
function fatesAfter({ address, prior, memory }: Job): Fate[] | undefined {
  const { predecessor, successor } = memory
  const field = fieldOf(address.resource.settings, 'disks')
  return (
    successor && fatesOf(field, predecessor ?? predecessorOf(field, prior, memory), successor, Boolean(predecessor))
  )
}

/** The host would only refuse the deletion after the guest has lost its power. */
async function refuseLinkedClones({ api, address }: Job, vm: Values): Promise<void> {
  const names = itemsOf((await api.find(`${pathOf(address)}/relations`))?.linkedClones).map(({ name }) => name)
  if (names.length > 0)
    throw new Error(`Linked clones depend on the disks of ${vm.name}: ${names.join(', ')}. Delete them first.`)
}

async function remove(job: Job, current: Values): Promise<void> {
  const { api, address, prior, memory } = job
  if (current.protected) throw new Error(`${current.name} is protected. Apply protected = false first.`)
  const fates = fatesAfter(job)
  const own =
    fates?.flatMap(each => (each.outcome === 'deleted' ? each.volumeId : [])) ??
    (prior.keepVolumes ? [] : ownVolumes(prior, memory))
  // The host finishes the removal of a disk on its own.
  const disks = itemsOf(current.disks).filter(({ removal }) => !removal)
  const deleted = volumesOf({ disks: disks.filter(disk => disk.temporary || own.includes(String(disk.volumeId))) })
  const kept = volumesOf({ disks }).filter(id => !deleted.includes(id))
  const carried = (fates ?? []).filter(each => each.outcome === 'carried' && kept.includes(each.volumeId))
  const survives = kept.length > 0 || itemsOf(current.disks).some(({ removal }) => removal === 'keep-volume')
  if (!survives && current.power !== 'off') await refuseLinkedClones(job, current)
  await setPower(job, 'off', !survives || prior.forceStop || memory.successor?.forceStop)
  await noteCarried(api, current, carried)
  await api.change('DELETE', pathOf(address), undefined, `?deleteVolumes=${kept.length === 0}`)
  // The host keeps a volume that was attached, as one that was carried over is.
  for (const id of deleted) await api.change('DELETE', `/volumes/${id}`)
  await awaitListed(api, carried)
  const handedOver = [...carried, ...(memory.successor?.disks ?? []).filter(({ id }) => !id)]
  const left = kept.filter(id => !handedOver.some(({ volumeId }) => volumeId === id))
  if (left.length > 0) job.warnings.push(`These volumes of ${current.name} have been kept: ${left.join(', ')}`)
}

export const VM: Operations = { create, update, remove, observe: observeVm }
