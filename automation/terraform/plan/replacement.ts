import { type Field, isAbsent, isValues, itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import { UNKNOWN } from './compare.ts'
import { type Device, DevicePairing } from './device-pairing.ts'
import { ACCEPT_DATA, acceptsDataLoss } from './loss.ts'
import type { Memory } from './memory.ts'
import { devicesOf, labelOf, ownVolumes } from './ownership.ts'
import type { PlanInput } from './plan.ts'
import type { Problem } from './validate.ts'

/** What becomes of the disks of a VM that is replaced (ADR 104). Values are in the user's form. */

/** The VM that is replaced. */
export interface Predecessor {
  id: string
  name: string
  projectId: unknown
  isInProject: boolean
  clone: Values
  keepsVolumes: boolean
  hasTpm: boolean
  disks: (Device & { imageId: unknown; isOwn: boolean; isCopy: boolean })[]
}

/** The VM that takes its place. */
export interface Successor {
  name: unknown
  projectId: unknown
  clone: Values
  keepsVolumes: boolean
  acceptsLoss: boolean
  forceStop: boolean
  disks: Values[]
  /** The entries of `disks` that a clone gets from its source, if the source exists already. */
  copies: number[] | undefined
}

export interface Fate {
  volumeId: string
  label: string
  /** `attached` is by its `volume_id`. `refused` would be deleted, but nothing has asked for that. */
  outcome: 'carried' | 'attached' | 'kept' | 'deleted' | 'refused'
  /** What identifies the entry that a carried disk becomes. */
  entry?: string
  /** Why it is not carried over. */
  reason?: string
}

export const entryKeyOf = ({ name }: Values, index: number): string =>
  String(typeof name === 'string' ? name : index + 1)

export function predecessorOf(field: Field, prior: Values, memory: Memory): Predecessor {
  const own = ownVolumes(prior, memory)
  const isCopy = (volumeId: string, at: number) =>
    memory.copies?.includes(volumeId) ?? (at === 0 && isValues(prior.clone))
  return {
    id: String(prior.id),
    name: String(prior.name),
    projectId: prior.projectId,
    isInProject: memory.configured.includes('projectId'),
    clone: valuesOf(prior.clone),
    keepsVolumes: Boolean(prior.keepVolumes),
    hasTpm: Boolean(prior.tpm),
    disks: devicesOf(field, itemsOf(prior.disks), prior, memory).map((disk, at) => ({
      ...disk,
      imageId: memory.hostForms[`disks.${at}.sourceImageId`] ?? disk.values.sourceImageId,
      isOwn: own.includes(String(disk.values.volumeId)),
      isCopy: isCopy(String(disk.values.volumeId), at),
    })),
  }
}

export function successorOf({ config, resolved }: PlanInput, copies?: number[]): Successor {
  const entries = isAbsent(config.disks) ? [] : [config.disks].flat()
  return {
    name: config.name,
    projectId: config.projectId,
    clone: config.clone === UNKNOWN ? { vmId: UNKNOWN } : valuesOf(config.clone),
    keepsVolumes: config.keepVolumes === true,
    acceptsLoss: acceptsDataLoss(config),
    forceStop: config.forceStop === true,
    disks: entries.map((entry, index) => {
      const { volumeId, sourceImageId } = itemsOf(resolved.disks)[index] ?? {}
      return isValues(entry) ? { ...entry, volumeId, imageId: sourceImageId } : { name: UNKNOWN }
    }),
    copies,
  }
}

type Disk = Predecessor['disks'][number]

/** `isNamed`: the edit itself asks for other content, by specifying another source. */
type Obstacle = { reason: string; isNamed?: boolean }

function copyObstacle({ isCopy }: Disk, before: Predecessor, after: Successor): Obstacle {
  const differs = (key: string) =>
    after.clone[key] !== UNKNOWN && (after.clone[key] ?? null) !== (before.clone[key] ?? null)
  return { reason: 'a clone gets a new copy of its source', isNamed: isCopy && ['vmId', 'snapshotId'].some(differs) }
}

function contentObstacle({ values, imageId }: Disk, entry: Values, after: Successor): Obstacle | undefined {
  const { sourceImageId, sizeGiB, provisioning } = entry
  if (sourceImageId === UNKNOWN) return { reason: 'this run creates or replaces its image' }
  if (sourceImageId && sourceImageId !== values.sourceImageId && entry.imageId !== imageId)
    return { reason: 'it gets another image', isNamed: Boolean(values.sourceImageId) }
  if (sourceImageId && after.acceptsLoss) return { reason: 'it is created from its image again' }
  if (typeof sizeGiB === 'number' && sizeGiB < Number(values.sizeGiB)) return { reason: 'it cannot shrink' }
  const isOther = typeof provisioning === 'string' && provisioning !== (values.provisioning ?? 'thin')
  return isOther ? { reason: 'it gets another provisioning' } : undefined
}

/** With `create_before_destroy`, which needs another name, the new VM exists before the former one releases its disks. */
export const isRenamed = (before: Predecessor, { name, projectId }: Successor): boolean =>
  name !== before.name || (isAbsent(projectId) ? before.isInProject : projectId !== before.projectId)

/**
 * The fate of each disk that the resource has created. Terraform shows the provider no state when it plans to replace a
 * tainted VM, so without `isPlanned` no deletion counts as announced.
 */
export function fatesOf(field: Field, before: Predecessor, after: Successor, isPlanned: boolean): Fate[] {
  const pairing = new DevicePairing(field, after.disks, before.disks)
  const isClear = pairing.infer()
  pairing.pairRenamed()
  const isClone = !isAbsent(after.clone.vmId)
  const keeps = before.keepsVolumes || (after.keepsVolumes && !(isPlanned && isRenamed(before, after)))

  function obstacleOf(disk: Disk, index: number): Obstacle | undefined {
    const entry = after.disks[index]
    const isCopied = isClone && (after.copies?.includes(index) ?? (disk.isCopy || index === 0))
    if (isCopied || (isClone && !entry && disk.isCopy)) return copyObstacle(disk, before, after)
    if (!isClear) return { reason: 'disks does not say which entry it is' }
    if (!entry) return { reason: 'it is not in disks' }
    const moves = isRenamed(before, after) ? { reason: 'the VM gets another name or project' } : undefined
    return contentObstacle(disk, entry, after) ?? moves
  }

  return before.disks.flatMap((disk, at): Fate | [] => {
    if (!disk.isOwn) return []
    const subject = { volumeId: String(disk.values.volumeId), label: labelOf(disk.values, at) }
    const index = pairing.pairs.indexOf(at)
    const entry = after.disks[index] ?? {}
    // An entry with an id comes from `ignore_changes`, which does not apply to the new VM.
    if (entry.volumeId === subject.volumeId && !entry.id) return { ...subject, outcome: 'attached' }
    const { reason, isNamed } = obstacleOf(disk, index) ?? {}
    if (reason === undefined) return { ...subject, outcome: 'carried', entry: entryKeyOf(entry, index) }
    const isDeleted = (after.acceptsLoss && !after.keepsVolumes) || (isNamed && isPlanned)
    return { ...subject, reason, outcome: keeps ? 'kept' : isDeleted ? 'deleted' : 'refused' }
  })
}

const having = (fates: Fate[], ...outcomes: Fate['outcome'][]) => fates.filter(each => outcomes.includes(each.outcome))
const labels = (fates: Fate[]) => fates.map(({ label }) => label).join(', ')

export function replacementWarning({ name }: Predecessor, fates: Fate[]): Problem[] {
  const [deleted, carried] = [having(fates, 'deleted'), having(fates, 'carried', 'attached')]
  if (deleted.length === 0) return []
  const summary = `Replacing ${name} deletes these disks with their data: ${labels(deleted)}`
  return [{ summary, ...(carried.length > 0 && { detail: `The new VM gets ${labels(carried)}.` }), isWarning: true }]
}

/** What a replacement would destroy although nothing has asked for it. `snapshots` are their names. */
export function replacementRefusal(
  before: Predecessor,
  after: Successor,
  fates: Fate[],
  snapshots: string[],
): Problem[] {
  const needsTpm = before.hasTpm && having(fates, 'carried').length > 0
  const others = [
    ...(snapshots.length > 0 ? [`the snapshots ${snapshots.join(', ')}`] : []),
    ...(needsTpm ? ['its TPM, which may hold the keys of its disks'] : []),
  ]
  const lost = [
    ...having(fates, 'refused').map(({ label, reason }) => `the disk ${label}, because ${reason}`),
    ...(after.acceptsLoss ? [] : others),
  ]
  if (lost.length === 0) return []
  const advice = isRenamed(before, after)
    ? 'To keep the disks, change the name and the project in an apply of their own, or apply keep_volumes = true first.'
    : 'To keep such a disk as a volume, set keep_volumes = true.'
  const accept = `To accept the loss, set ${ACCEPT_DATA}: disks with an image are then created again too.`
  return [
    {
      summary: `Replacing ${before.name} would delete data`,
      detail: `It would delete ${lost.join('; ')}. ${having(fates, 'refused').length > 0 ? `${advice} ` : ''}${accept}`,
    },
  ]
}
