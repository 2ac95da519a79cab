import { createReadStream, createWriteStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import type { Task } from '../../core/tasks/task.schema.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { VmImport } from '../../vms/import/import.schema.ts'
import { SnapshotCreate } from '../../vms/snapshots/snapshot.schema.ts'
import { BY, wanted } from '../vms.ts'
import type { KillableHost } from './host.ts'

/** What users do with VMs; all parameters are names. */
export type Operation =
  | { kind: 'create' | 'delete' | 'move'; vm: string }
  | { kind: 'clone'; vm: string; name: string; linked: boolean; count: number }
  | { kind: 'take' | 'revert' | 'forget'; vm: string; snapshot: string }
  /** The OVA is written to a file, if one is given. */
  | { kind: 'export'; vm: string; file?: string }
  | { kind: 'import'; vm: string; file: string }
  | { kind: 'template'; vm: string; template: boolean }
  /** Uploads a disk; one in another format is converted. */
  | { kind: 'upload'; image: string; file: string }
  | { kind: 'tidy'; images: string[] }

/** The image that disks are copied from. */
export const IMAGE = 'system'

type Of<K extends Operation['kind'], O = Operation> = O extends { kind: string }
  ? K extends O['kind']
    ? O
    : never
  : never

export function operationsOn({ core, service, storage }: KillableHost) {
  const done = async (started: Promise<Task | { task: Task }>) => {
    const task = await started
    const { title, status, error } = await core.tasks.wait('task' in task ? task.task.id : task.id)
    if (status !== 'succeeded') throw new Error(`${title}: ${error?.code} ${error?.message}`)
  }
  const named = <T extends { name: string }>(items: readonly T[], name: string): T => {
    const found = items.find(item => item.name === name)
    if (found === undefined) throw new Error(`there is no "${name}"`)
    return found
  }
  const vmOf = ({ vm }: { vm: string }) => named(service.list(), vm)
  const snapshotOf = async (of: { vm: string; snapshot: string }) =>
    named((await service.snapshots.list(vmOf(of).id)).snapshots, of.snapshot).id
  const images = async () => await storage.images.list()
  const upload = async (name: string, file: string) => {
    const { size } = await stat(file)
    const { id } = await storage.uploads.announce({ name, sizeBytes: size, description: '' })
    await storage.uploads.append(id, 0, size, createReadStream(file))
    return id
  }

  const table: { [K in Operation['kind']]: (operation: Of<K>) => Promise<void> } = {
    async create({ vm }) {
      const { id: imageId } = named(await images(), IMAGE)
      await done(service.create(wanted({ name: vm, disks: [{ sizeGiB: 1, imageId }, { sizeGiB: 1 }] }), BY))
    },
    delete: of => done(service.remove(vmOf(of).id, true, BY)),
    async move(of) {
      const id = vmOf(of).config.disks[0]?.volumeId ?? ''
      const { poolId } = (await storage.volumes.get(id)).config
      const other = (await storage.pools.list()).find(pool => pool.id !== poolId)
      await done(service.diskMoves.move(id, { poolId: other?.id ?? '' }, BY))
    },
    clone: ({ name, linked, count, ...of }) =>
      done(service.clone(vmOf(of).id, VmClone.parse({ name, linked, count }), BY)),
    take: of => done(service.snapshots.take(vmOf(of).id, SnapshotCreate.parse({ name: of.snapshot }), BY)),
    revert: async of =>
      await done(service.snapshots.revert(vmOf(of).id, await snapshotOf(of), { discardCurrentState: true }, BY)),
    forget: async of => await done(service.snapshots.remove(vmOf(of).id, await snapshotOf(of), BY)),
    async export({ file, ...of }) {
      const { task, exportId } = await service.export(vmOf(of).id, BY)
      await done(Promise.resolve(task))
      if (file === undefined) return
      const range = { first: 0, last: storage.exports.get(exportId).sizeBytes - 1 }
      await pipeline(storage.exports.read(exportId, range), createWriteStream(file))
      await storage.exports.remove(exportId)
    },
    async import({ vm, file }) {
      await done(service.import(VmImport.parse({ uploadId: await upload(vm, file), name: vm }), BY))
    },
    async template({ template, ...of }) {
      const { vm, revision } = service.get(vmOf(of).id)
      await service.update(vm.id, { template }, revision)
    },
    upload: async ({ image, file }) => await done(storage.uploads.complete(await upload(image, file), BY)),
    async tidy(of) {
      for (const { id } of await storage.uploads.list()) await storage.uploads.remove(id)
      for (const name of of.images) {
        const { id, revision } = named(await images(), name)
        await storage.images.remove(id, revision)
      }
    },
  }
  // The table maps each kind to the function for its own operation; the compiler cannot follow that through an index.
  return async (operation: Operation) => await (table[operation.kind] as (of: Operation) => Promise<void>)(operation)
}
