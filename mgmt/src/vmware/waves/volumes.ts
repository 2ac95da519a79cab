import { newId } from '../../core/lib/id.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { Job, Observed, Planned, Subject } from './job.ts'
import type { Copy } from './wave.kind.ts'
import { hasSameDisks, waveRef } from './wave.rules.ts'

/** Leaves space in a name for the number of the disk. */
const MAX_STEM = 55

/** Records that a VM has taken the volumes. After a crash, this has to precede anything that could delete them. */
export async function noteHandover({ state, save, vms }: Subject): Promise<void> {
  const { cutover } = state()
  if (cutover?.phase === 'preparing' && cutover.vmId !== null && vms.exists(cutover.vmId))
    await save({ copy: null, cutover: { ...cutover, phase: 'created' } })
}

export async function discardCopy(subject: Subject): Promise<void> {
  await noteHandover(subject)
  const { copy } = subject.state()
  if (copy === null) return
  const disks = copy.disks.map(disk => ({ ...disk, changeId: null }))
  await subject.save({ copy: { disks, stamp: null, completedAt: null } })
  for (const { volumeId } of disks) await subject.storage.deleteVolume(volumeId)
  await subject.save({ copy: null })
}

/** Replaces the copy with empty volumes. */
export async function beginCopy(job: Job, planned: Planned, stamp: string | null): Promise<Copy> {
  await discardCopy(job)
  const disks = planned.disks.map(disk => ({ ...disk, volumeId: newId(), doneBytes: 0, changeId: null }))
  // Without its stamp, a copy is never continued.
  await job.save({ copy: { disks, stamp: null, completedAt: null } })
  for (const [index, { volumeId: id, sizeBytes, poolId }] of disks.entries()) {
    await withFreeName(`${planned.vm.plan.name.slice(0, MAX_STEM)}-disk-${index + 1}`, id, name =>
      job.storage.createVolume({ id, name, sizeBytes, poolId, imageId: null, owner: waveRef(job.wave) }, job.task),
    )
  }
  const copy = { disks, stamp, completedAt: null }
  await job.save({ copy })
  return copy
}

/** The copy, if it is of these disks and its files exist. */
export async function matchingCopy({ state, storage }: Observed, planned: Planned): Promise<Copy | undefined> {
  const { copy } = state()
  if (copy === null || !hasSameDisks(copy, planned.disks)) return undefined
  for (const { volumeId } of copy.disks) {
    if (storage.describeVolume(volumeId) === undefined) return undefined
    if ((await storage.layers.ownedBy([volumeId])).length === 0) return undefined
  }
  return copy
}

/** The copy, if it was begun from that state of the source. */
export async function copyOfStamp(subject: Observed, planned: Planned, stamp: string): Promise<Copy | undefined> {
  const copy = await matchingCopy(subject, planned)
  return copy?.stamp === stamp ? copy : undefined
}
