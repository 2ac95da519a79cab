import { type Field, isValues, itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import { networksOf, withNetworks } from '../plan/addresses.ts'
import { same, UNKNOWN } from '../plan/compare.ts'
import { isManaged, managedIds } from '../plan/ownership.ts'
import { requestOf } from '../plan/requests.ts'
import { fieldOf, ipConfigOf } from '../plan/vm.ts'
import { isGiven, type Job, PLAIN } from './operations.ts'
import { pathOf, readExisting } from './read.ts'

const GIB = 2 ** 30
const RESETS: Values = { name: null, limits: {}, addresses: [], fixedAddress: null, connected: true }
/** A PATCH of the device does not take these. */
const ELSEWHERE = ['id', 'mac', 'volumeId', 'sizeGiB', 'poolId', 'provisioning', 'sourceImageId', 'ipConfig']

const differs = (wanted: Values, name: string, ...others: Values[]) =>
  isGiven(wanted[name]) && others.every(other => other[name] !== wanted[name])

/** Grows and moves the volume of a disk. */
export async function changeVolume({ api, address }: Job, wanted: Values, disk: Values, before: Values = {}) {
  const { volumeId } = disk
  if (differs(wanted, 'sizeGiB', disk, before))
    await api.change('PATCH', `/volumes/${volumeId}`, { sizeBytes: Number(wanted.sizeGiB) * GIB })
  if (differs(wanted, 'poolId', disk, before))
    await api.run('POST', `${pathOf(address)}/actions/move-disks`, { poolId: wanted.poolId, volumeIds: [volumeId] })
}

/** `before` is the device in the plan: its volume may since have been changed by a resource of its own. */
async function changeDevice(job: Job, { key, fields = [] }: Field, wanted: Values, device: Values, before: Values) {
  const { api, address } = job
  const path = pathOf(address)
  const isNew = (name: string) => differs(wanted, name, device, before)
  if (isNew('provisioning') && wanted.provisioning !== (device.provisioning ?? 'thin'))
    throw new Error(`The pool of the disk ${device.name ?? device.id} did not make it ${wanted.provisioning}.`)
  // With another network, the host would reset a fixed address that the request omits.
  const isResent = (each: Field) => each.key === 'fixedAddress' && isGiven(wanted.fixedAddress) && isNew('networkId')
  const differing = fields.filter(
    each => !ELSEWHERE.includes(each.key) && (!same(each, wanted[each.key], device[each.key]) || isResent(each)),
  )
  const body = requestOf(differing, wanted)
  for (const each of differing) if (wanted[each.key] === UNKNOWN) body[each.key] = RESETS[each.key]
  if (differing.length > 0) await api.run('PATCH', `${path}/${key}/${device.id}`, body)
  await changeVolume(job, wanted, device, before)
}

async function addDevice(job: Job, field: Field, wanted: Values): Promise<void> {
  const { api, address, memory } = job
  const devices = async () => itemsOf((await readExisting(api, address))[field.key])
  const before = (await devices()).map(({ id }) => id)
  await api.run('POST', `${pathOf(address)}/${field.key}`, requestOf(field.fields ?? [], wanted))
  // Something else may be adding a device at the same time.
  const isLike = (device: Values) =>
    ['name', 'sizeGiB', 'volumeId', 'networkId'].every(key => !isGiven(wanted[key]) || wanted[key] === device[key])
  const others = (await devices()).filter(({ id }) => !before.includes(id))
  const added = others.length === 1 ? others[0] : others.find(isLike)
  if (added === undefined) throw new Error(`The device that was added to ${field.name} is gone again.`)
  wanted.id = added.id
  memory.managed = [...managedIds(job.prior, memory), String(added.id)]
  if (added.volumeId && !isGiven(wanted.volumeId)) memory.volumes.push(String(added.volumeId))
}

/** Gives a VM the `wanted` disks or network adapters, in place of those of the plan, `before`. New ones get their ids. */
export async function applyDevices(job: Job, field: Field, wanted: Values[], before: Values[]): Promise<void> {
  const { api, address, prior, memory } = job
  const existing = itemsOf((await readExisting(api, address))[field.key])
  for (const device of before) {
    if (wanted.some(({ id }) => id === device.id) || !isManaged(device, prior, memory)) continue
    const query = memory.volumes.includes(String(device.volumeId)) ? '?deleteVolume=true' : ''
    await api.run('DELETE', `${pathOf(address)}/${field.key}/${device.id}${query}`)
  }
  // A new device may take the name or the address that one of these gives up.
  for (const item of wanted.filter(({ id }) => isGiven(id))) {
    const device = existing.find(({ id }) => id === item.id)
    if (device === undefined)
      throw new Error(`${field.name} was changed on the host after the plan was made. Plan again.`)
    await changeDevice(job, field, item, device, before.find(({ id }) => id === item.id) ?? {})
  }
  for (const item of wanted.filter(({ id }) => !isGiven(id))) await addDevice(job, field, item)
}

/** `user_data` is sent as `user_data_wo` is. Removing it from the configuration removes it from the VM. */
export function withUserData(cloudInit: Values, before: unknown): Values {
  const removed = isGiven(valuesOf(before).plainUserData) ? '' : null
  return { ...cloudInit, userData: [cloudInit.userData, cloudInit.plainUserData].find(isGiven) ?? removed }
}

/** Follows the changes of the adapters, because the host stores their addresses by position. */
export async function applyCloudInit(job: Job, wanted: Values, isChanged: boolean): Promise<void> {
  const { resource } = job.address
  const changed = [fieldOf(resource.settings, 'cloudInit')]
  const current = await readExisting(job.api, job.address)
  if (!isValues(wanted.cloudInit)) return isChanged ? await PLAIN.update(job, { wanted, changed }, current) : undefined
  const nics = itemsOf(current.nics)
  const ids = (Array.isArray(wanted.nics) ? itemsOf(wanted.nics) : nics).map(({ id }) => id)
  const planned = networksOf(wanted.cloudInit).map(each => (each === UNKNOWN ? null : each))
  const networks = nics.map(({ id, ipConfig }) => (ids.includes(id) ? planned[ids.indexOf(id)] : ipConfig))
  if (!isChanged && nics.every(({ ipConfig }, index) => same(ipConfigOf(resource), ipConfig, networks[index]))) return
  const cloudInit = withNetworks(wanted.cloudInit, [...networks, ...planned.slice(ids.length)])
  const change = { wanted: { ...wanted, cloudInit: withUserData(cloudInit, job.prior.cloudInit) }, changed }
  await PLAIN.update(job, change, current)
}
