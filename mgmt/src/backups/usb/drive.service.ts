import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { requireHost } from '../../host/overview/host.rules.ts'
import { contentsOf, diskWithId, idOf, userOf } from '../../storage/disks/disk.rules.ts'
import type { BackupContext } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import { failure } from '../engine/failure.rules.ts'
import { refuseTakenDrives, targetRef, targetWithDrive } from '../targets/target.rules.ts'
import type { TargetService } from '../targets/target.service.ts'
import type { DriveDriver } from './drive.driver.ts'
import { type BackupDrive, MAX_DRIVES, type UsbDisk } from './drive.schema.ts'
import { absenceOf } from './rotation.rules.ts'
import type { Rotation } from './rotation.ts'

interface Parts {
  driver: DriveDriver
  rotation: Rotation
  targets: TargetService
}

function locationOf({ name, config: { location } }: StoredTarget) {
  if (location.type === 'usb') return location
  throw new ApiError('illegal_state', `The backup target "${name}" has no USB drives.`)
}

export type DriveService = ReturnType<typeof createDriveService>

/** Formats USB drives, adds them to targets, and ejects them. */
export function createDriveService(context: BackupContext, { driver, rotation, targets }: Parts) {
  const { core, store, engine, repositories, ports } = context

  const inspect = async (hostId: string) => {
    requireHost(ports.hosts, hostId)
    const [pools, all] = [await ports.storage.poolsOnDisks(), await store.targets.list()]
    return (await driver.disks()).map(({ disk, drive }) => {
      const owner = drive === null ? undefined : targetWithDrive(all, drive)
      const problem = owner ? `It belongs to the backup target "${owner.name}".` : userOf(disk, pools)?.problem
      return { ...disk, drive, problem: problem ?? null }
    })
  }
  const requireUnused = async (hostId: string, id: string) => {
    const disks = await inspect(hostId)
    const disk = disks.find(each => each === diskWithId(disks, id))
    if (disk === undefined) throw new ApiError('not_found', `There is no USB drive "${id}" on this host. Plug it in.`)
    if (disk.problem !== null) throw new ApiError('in_use', `${disk.path} cannot be formatted: ${disk.problem}`)
    return disk
  }
  const start = (
    target: StoredTarget,
    verb: string,
    title: string,
    by: Requestor,
    work: (task: TaskContext) => Promise<void>,
  ) =>
    core.tasks.start({ kind: `backup-target.${verb}`, title, targets: [targetRef(target)], requestor: by.name }, work)
  const setDrives = async (target: StoredTarget, drives: BackupDrive[]) => {
    const config = { ...target.config, location: { ...locationOf(target), drives } }
    await store.targets.update(target.id, { config }, target.revision)
    await rotation.scan()
  }

  return {
    list: async (hostId: string): Promise<UsbDisk[]> =>
      (await inspect(hostId)).map(disk => {
        const { model, sizeBytes, drive, problem } = disk
        return { id: idOf(disk), model, sizeBytes, contents: contentsOf(disk), drive, problem }
      }),

    async format(hostId: string, id: string, confirm: string, by: Requestor) {
      const { path } = await requireUnused(hostId, id)
      if (confirm !== id)
        throw new ApiError('invalid_request', `Everything on ${path} will be lost. Confirm with its name: ${id}`)
      const drive = newId()
      const host = { kind: 'hosts', id: hostId, name: ports.hosts.hostName(hostId) }
      const spec = { kind: 'host.format-usb-drive', title: `Format the USB drive ${id} for backups`, targets: [host] }
      // It may have come into use between the check and the lock.
      const task = await core.tasks.start({ ...spec, requestor: by.name }, async ({ signal }) =>
        driver.format(await requireUnused(hostId, id), drive, signal),
      )
      return { task, drive }
    },

    /** A drive that has a repository keeps it, if the passphrase of the target opens that. */
    async add(target: StoredTarget, drive: BackupDrive, by: Requestor) {
      const { drives, ...rest } = locationOf(target)
      const location = { ...rest, drives: [drive] }
      refuseTakenDrives(await store.targets.list(), location)
      if (drives.length >= MAX_DRIVES)
        throw new ApiError('illegal_state', `A target can have ${MAX_DRIVES} USB drives. Remove one first.`)
      return await start(target, 'add-drive', `Add the USB drive ${drive.name} to ${target.name}`, by, task =>
        repositories.trying(location, async () => {
          const repository = await repositories.open({ ...target.config, location })
          if ((await engine.probe(repository, task)).repositoryId === null) {
            if (target.config.readOnly) throw failure('no_repository')
            await engine.init(repository, task)
          }
          await setDrives(target, [...drives, drive])
          await targets.measure(await targets.require(target.id), task.signal)
        }),
      )
    },

    /** Its backups stay on it. */
    async remove(target: StoredTarget, drive: string): Promise<void> {
      const { drives } = locationOf(target)
      const others = drives.filter(({ id }) => id !== drive)
      if (others.length === drives.length) throw notFound('USB drive', drive)
      if (others.length === 0) throw new ApiError('illegal_state', 'This is its last drive. Remove the target instead.')
      if ((await rotation.scan()).has(drive))
        throw new ApiError('in_use', 'The target uses this drive. Eject it first.')
      await setDrives(target, others)
    },

    async eject(target: StoredTarget, by: Requestor) {
      const location = locationOf(target)
      const current = await rotation.scan()
      const drive = location.drives.find(({ id }) => current.has(id))
      if (drive === undefined) throw new ApiError('illegal_state', absenceOf(location))
      return await start(target, 'eject', `Eject the USB drive ${drive.name}`, by, async task => {
        await driver.eject(drive.id)
        await rotation.scan()
        task.log('You can unplug the drive now.')
      })
    },
  }
}
