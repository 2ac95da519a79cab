import { type Field, itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import { same, UNKNOWN } from '../plan/compare.ts'
import { requestOf } from '../plan/requests.ts'
import { isGiven, type Job } from './operations.ts'
import { pathOf, readExisting } from './read.ts'

const GIB = 2 ** 30
const RESETS: Values = { name: null, limits: {}, addresses: [], fixedAddress: null, connected: true }
/** A PATCH of the device does not take these. */
const ELSEWHERE = ['id', 'mac', 'volumeId', 'sizeGiB', 'poolId', 'provisioning', 'sourceImageId']

async function changeDevice({ api, address }: Job, { key, fields = [] }: Field, wanted: Values, device: Values) {
  const path = pathOf(address)
  const differing = fields.filter(
    each => !ELSEWHERE.includes(each.key) && !same(each, wanted[each.key], device[each.key]),
  )
  const body = requestOf(differing, wanted)
  for (const each of differing) if (wanted[each.key] === UNKNOWN) body[each.key] = RESETS[each.key]
  if (differing.length > 0) await api.run('PATCH', `${path}/${key}/${device.id}`, body)
  if (isGiven(wanted.sizeGiB) && wanted.sizeGiB !== device.sizeGiB)
    await api.change('PATCH', `/volumes/${device.volumeId}`, { sizeBytes: Number(wanted.sizeGiB) * GIB })
  if (isGiven(wanted.poolId) && wanted.poolId !== device.poolId)
    await api.run('POST', `${path}/actions/move-disks`, { poolId: wanted.poolId, volumeIds: [device.volumeId] })
}

/** Gives a VM the `wanted` disks or network adapters. Those without an id are added, and get theirs. */
export async function applyDevices(job: Job, field: Field, wanted: Values[], existing: Values[]): Promise<void> {
  const { api, address, memory } = job
  const path = `${pathOf(address)}/${field.key}`
  for (const { id, volumeId } of existing.filter(device => !wanted.some(each => each.id === device.id))) {
    const query = memory.volumes.includes(String(volumeId)) ? '?deleteVolume=true' : ''
    await api.run('DELETE', `${path}/${id}${query}`)
  }
  for (const item of wanted) {
    const device = existing.find(({ id }) => id === item.id)
    if (device) {
      await changeDevice(job, field, item, device)
      continue
    }
    await api.run('POST', path, requestOf(field.fields ?? [], item))
    const added = valuesOf(itemsOf((await readExisting(api, address))[field.key]).at(-1))
    item.id = added.id
    if (added.volumeId && !isGiven(item.volumeId)) memory.volumes.push(String(added.volumeId))
  }
}

/** The host appends new devices, wherever a configuration lists them. */
export function inOrderOf(actual: unknown, expected: unknown): Values[] {
  const ids = itemsOf(expected).map(({ id }) => id)
  const rank = ({ id }: Values) => (ids.includes(id) ? ids.indexOf(id) : ids.length)
  return itemsOf(actual)
    .filter(({ removal, temporary }) => !removal && !temporary)
    .sort((a, b) => rank(a) - rank(b))
}
