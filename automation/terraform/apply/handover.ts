import { projectIdOf } from '../../../mgmt/src/core/api/project-id.ts'
import { hasCode } from '../../client/errors.ts'
import { itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import type { Pairs } from '../plan/device-pairing.ts'
import { entryKeyOf, type Fate } from '../plan/replacement.ts'
import type { Api } from './api.ts'
import { isGiven, type Job } from './operations.ts'

/**
 * Terraform passes nothing from the deletion in a replacement to its creation, which may also be left to a later run.
 * So a note in the description of a volume says which disk of which VM it is about to become.
 */

const NOTE = /\n?Terraform will attach it to (\S+) as disk (\S+), on the host (\S+)\.$/

const descriptionOf = (volume: Values | undefined) => String(valuesOf(volume?.config).description ?? '')
const detachedVolumes = (api: Api) => api.list('/volumes?attached=false')

async function setNote(api: Api, volumeId: string, note?: string): Promise<void> {
  const own = descriptionOf(await api.find(`/volumes/${volumeId}`)).replace(NOTE, '')
  await api.change('PATCH', `/volumes/${volumeId}`, { description: [own, note].filter(Boolean).join('\n') })
}

export async function noteCarried(api: Api, vm: Values, carried: Fate[]): Promise<void> {
  const { hostId } = valuesOf(vm.state)
  for (const { volumeId, entry } of carried)
    await setNote(api, volumeId, `Terraform will attach it to ${vm.name} as disk ${entry}, on the host ${hostId}.`)
}

/** A list can lag behind other hosts, and the new VM would get empty disks. */
export async function awaitListed(api: Api, carried: Fate[]): Promise<void> {
  while (carried.length > 0) {
    const noted = (await detachedVolumes(api)).filter(volume => NOTE.test(descriptionOf(volume)))
    if (carried.every(({ volumeId }) => noted.some(({ id }) => id === volumeId))) return
    await api.pause('the volumes of the former VM')
  }
}

export interface Carried {
  /** Of its entry in `disks`. */
  index: number
  volumeId: string
  hostId: string
}

/** Where the host creates a VM: in the project of the request, the only project of the token, or the default one. */
async function projectOf(api: Api, { projectId }: Values): Promise<unknown> {
  if (isGiven(projectId)) return projectId
  const [first, ...others] = await api.list('/projects')
  return first && others.length === 0 ? first.id : projectIdOf({})
}

/** The volumes that the predecessor of a new VM has left for it. `copies` are those of a clone. */
export async function findCarried({ api, warnings }: Job, wanted: Values, copies: Pairs = []): Promise<Carried[]> {
  const entries = itemsOf(wanted.disks)
  if (entries.every(({ volumeId }) => isGiven(volumeId))) return []
  // A token that may not read volumes cannot have written a note.
  const volumes = await detachedVolumes(api).catch(error => (hasCode(error, 'forbidden') ? [] : Promise.reject(error)))
  const noted = volumes.filter(volume => NOTE.exec(descriptionOf(volume))?.[1] === wanted.name)
  const projectId = noted.length > 0 && (await projectOf(api, wanted))
  const carried: Carried[] = []
  for (const volume of noted.filter(each => projectIdOf(each) === projectId)) {
    const [, , key, hostId = ''] = NOTE.exec(descriptionOf(volume)) ?? []
    const volumeId = String(volume.id)
    const index = entries.findIndex((entry, at) => entryKeyOf(entry, at) === key && !isGiven(entry.volumeId))
    if (carried.some(each => each.index === index))
      throw new Error(`The descriptions of several volumes claim disk ${key} of ${wanted.name}. Keep only one of them.`)
    if (index >= 0 && copies[index] === undefined) carried.push({ index, volumeId, hostId })
    else {
      await setNote(api, volumeId)
      warnings.push(`The former disk ${key} of ${wanted.name} has been kept as the volume ${volume.name}`)
    }
  }
  return carried
}

export async function clearNotes(api: Api, carried: Carried[]): Promise<void> {
  for (const { volumeId } of carried) await setNote(api, volumeId)
}
