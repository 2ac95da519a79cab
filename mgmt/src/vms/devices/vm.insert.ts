import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskControl } from '../../core/tasks/task-engine.ts'
import type { VmUpdate } from '../../model/vms/vm.schema.ts'
import { DRIVES, type Drive } from '../context/vm.media.ts'
import { redefine } from '../lifecycle/vm.edit.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

type Context = VmBasics &
  Pick<
    VmContext,
    'checks' | 'pendingInserts' | 'require' | 'view' | 'presets' | 'assertCan' | 'task' | 'edit' | 'memory'
  >

/** Images for the CD drives of a VM that only other hosts have. */
export type RemoteMedia = { [Key in Drive]?: string }

/** A later request for a drive replaces an earlier one that still waits for its image. */
export function supersedeInserts(
  { pendingInserts }: Pick<VmContext, 'pendingInserts'>,
  vmId: string,
  update: VmUpdate,
): void {
  for (const drive of DRIVES) if (update[drive] !== undefined) pendingInserts.delete(`${vmId}/${drive}`)
}

/** Copies the images to the host of the VM, then inserts them. The VM can be used and changed in the meantime. */
export async function insertLater(context: Context, vm: StoredVm, media: RemoteMedia, by: Requestor): Promise<Task> {
  const { core, pendingInserts, tools } = context
  const request = Symbol(vm.name)
  const wanted = DRIVES.flatMap(drive => {
    const imageId = media[drive]
    return imageId === undefined ? [] : [{ drive, imageId, key: `${vm.id}/${drive}` }]
  })
  const names = await Promise.all(wanted.map(async ({ imageId }) => (await tools.storage.describeImage(imageId)).name))
  for (const { key } of wanted) pendingInserts.set(key, request)
  const title = `Insert ${names.join(' and ')} into ${vm.name}`
  const run = async (task: TaskControl) => {
    task.unlock()
    try {
      const here: RemoteMedia = {}
      for (const { drive, imageId } of wanted) here[drive] = await tools.storage.bringImage(imageId, task)
      await core.tasks.whenFree(vm.id, task.signal, () => {
        task.signal.throwIfAborted()
        for (const { drive, key } of wanted) {
          if (pendingInserts.get(key) === request) continue
          delete here[drive]
          task.log('Another medium was chosen in the meantime')
        }
        return insert(context, vm.id, here)
      })
    } finally {
      for (const { key } of wanted) if (pendingInserts.get(key) === request) pendingInserts.delete(key)
    }
  }
  return await context.task('vm.insert-media', title, vm, by, run, { verbs: [] })
}

async function insert(context: Context, vmId: string, media: RemoteMedia): Promise<void> {
  if (Object.keys(media).length === 0) return
  const record = context.require(vmId)
  const verbs = Object.keys(media).map(drive => (drive === 'cdromImageId' ? 'changeMedia' : 'editHardware'))
  await context.edit(vmId, verbs, 'a CD is being inserted', () =>
    redefine(
      context,
      record,
      current => ({ config: { ...current.config, ...media } }),
      undefined,
      media.cdromImageId !== undefined,
    ),
  )
}
