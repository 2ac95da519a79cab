import { pollUntil } from '../../core/lib/retry.ts'
import type { DiskArea, SourceSnapshot } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'
import { Ref, unescaped } from './data-object.ts'
import { capacityOf, DEVICES, disksIn, keyOf } from './devices.rules.ts'
import { isFault } from './faults.ts'
import { vmRef } from './inventory.ts'
import { type Session, TASK_POLLS } from './session.ts'
import { powerOf, snapshotsIn } from './vm.rules.ts'
import { runningTasks } from './vm-control.ts'

const SNAPSHOT_TASKS = /createSnapshot|Snapshot\.remove|consolidateDisks/i
const DESCRIPTION = 'LimiQuantix copies the disks from this snapshot, and then removes it.'

export const snapshotRef = (id: string): Ref => new Ref('VirtualMachineSnapshot', id)

/** Snapshots, and Changed Block Tracking. */
export function snapshotControl(session: Session) {
  const snapshots = async (vmId: string, signal: AbortSignal): Promise<SourceSnapshot[]> =>
    snapshotsIn(await session.read(vmRef(vmId), ['snapshot'], signal)).map(each => ({
      id: each.text('snapshot'),
      name: unescaped(each.text('name')),
    }))

  async function createSnapshot(vmId: string, name: string, signal: AbortSignal): Promise<SourceSnapshot> {
    const fields = { name, description: DESCRIPTION, memory: false, quiesce: false }
    return { id: (await session.task('CreateSnapshot_Task', vmRef(vmId), fields, signal)).value, name }
  }

  async function removeSnapshots(vmId: string, name: string, signal: AbortSignal): Promise<void> {
    // A snapshot that was requested just before a crash may not be listed yet.
    const isQuiet = async () => (await runningTasks(session, vmId, SNAPSHOT_TASKS, signal)).length === 0
    if (!(await pollUntil(isQuiet, { ...TASK_POLLS, signal })))
      throw new SourceError('busy', 'VMware is still working on a snapshot of the VM.')
    for (const { id } of (await snapshots(vmId, signal)).filter(each => each.name === name))
      await session.task('RemoveSnapshot_Task', snapshotRef(id), { removeChildren: false, consolidate: true }, signal)
    const vm = await session.read(vmRef(vmId), ['runtime.consolidationNeeded'], signal)
    if (vm.flag('runtime.consolidationNeeded')) await session.task('ConsolidateVMDisks_Task', vmRef(vmId), {}, signal)
  }

  async function changeIds(_vmId: string, snapshotId: string, signal: AbortSignal): Promise<Map<number, string>> {
    const disks = disksIn(await session.read(snapshotRef(snapshotId), [DEVICES], signal))
    return new Map(
      disks.filter(disk => disk.text('backing.changeId')).map(disk => [keyOf(disk), disk.text('backing.changeId')]),
    )
  }

  async function changedAreas(
    vmId: string,
    deviceKey: number,
    changeId: string,
    signal: AbortSignal,
    snapshotId?: string,
  ): Promise<DiskArea[]> {
    const vm = await session.read(vmRef(vmId), ['runtime.powerState', DEVICES], signal)
    const disk = disksIn(vm).find(each => keyOf(each) === deviceKey)
    if (disk === undefined) throw new SourceError('missing', 'The disk no longer exists in VMware.')
    const snapshot = snapshotId === undefined ? undefined : snapshotRef(snapshotId)
    if (powerOf(vm) === 'on' && !snapshot)
      throw new SourceError('busy', 'The VM is powered on, so its disks are still changing.')
    const unknown = (why: string) =>
      new SourceError('unsupported', `VMware does not know which blocks have changed. ${why}`)
    const sizeBytes = capacityOf(disk)
    const areas: DiskArea[] = []
    // Each response covers only a part of the disk.
    for (let startOffset = 0; startOffset < sizeBytes;) {
      const part = await session
        .call('QueryChangedDiskAreas', vmRef(vmId), { snapshot, deviceKey, startOffset, changeId }, signal)
        .catch(error => {
          throw isFault(error, 'FileFault', 'InvalidArgument') ? unknown(error.message) : error
        })
      const start = part.number('startOffset') ?? Infinity
      const end = start + (part.number('length') ?? 0)
      if (start > startOffset || end <= startOffset) throw unknown('Its responses do not cover the disk.')
      for (const area of part.all('changedArea')) {
        const [offset, length] = [area.number('start') ?? -1, area.number('length') ?? -1]
        if (offset < 0 || length < 0 || offset >= sizeBytes) throw unknown('It reports an area outside the disk.')
        areas.push({ offset, length: Math.min(length, sizeBytes - offset) })
      }
      startOffset = end
    }
    return areas.sort((a, b) => a.offset - b.offset)
  }

  return { snapshots, createSnapshot, removeSnapshots, changeIds, changedAreas }
}
