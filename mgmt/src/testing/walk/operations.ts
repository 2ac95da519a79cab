import { expect } from 'vitest'
import { VmRestore } from '../../backups/catalog/restore.schema.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { NewDisk } from '../../model/vms/device-config.schema.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import type { BackupRef } from '../../vms/backup/backup.port.ts'
import { VmImport } from '../../vms/import/import.schema.ts'
import { BY, wanted } from '../vms.ts'
import { purgeNewest, undoNewest } from './bin.ts'
import { SOON } from './cluster.ts'
import type { Content, WalkVm } from './vm.ts'

/** Something that users or the service do with a VM that has the snapshot `base`, with memory. */
export interface Operation<Prepared = unknown> {
  /** The kinds of the tasks that it runs. */
  kinds: readonly string[]
  /** `off`: it begins with a VM that is off. Otherwise the guest keeps running, unless it `restarts` or `halts`. */
  power?: 'off' | 'restarts' | 'halts'
  /** Comes before the last write of the guest, and is not interrupted. */
  prepare?(vm: WalkVm): Promise<Prepared>
  /** Comes after that write, and is not interrupted either. */
  begin?(vm: WalkVm, prepared: Prepared): Promise<unknown>
  run(vm: WalkVm, prepared: Prepared): Promise<unknown>
  /** What the VM contains afterwards, if that changes; undefined when it is deleted. */
  after?(vm: WalkVm, prepared: Prepared): Content | undefined
}

const prepared = <P>(operation: Operation<P>): Operation => operation

const secondDisk = ({ shown }: WalkVm) => shown.config.disks[1] ?? expect.fail('it has one disk')
const reverted = (vm: WalkVm) => vm.snapshots.get('base')
const withBlankDisk = ({ content }: WalkVm) => ({ ...content, disks: [...content.disks, 0] })
const withoutSecondDisk = ({ content }: WalkVm) => ({ ...content, disks: content.disks.toSpliced(1, 1) })
const deleteDisk = (vm: WalkVm) => vm.done(vm.service.removeDisk(vm.id, secondDisk(vm).id, true, BY))
const remove = (vm: WalkVm) => vm.done(vm.service.remove(vm.id, true, BY))
const takeAnother = (vm: WalkVm, how = {}) => vm.take(`state ${vm.content.variables}`, how)
const clone = (vm: WalkVm, how: object) =>
  vm.done(vm.service.clone(vm.id, VmClone.parse({ name: 'clone', ...how }), BY))
const migrate = (vm: WalkVm, how: object) =>
  vm.done(vm.service.migration.migrate(vm.id, { start: false, shutDown: false, ...how }, BY))
const moveDisks = (vm: WalkVm, poolId: string) => vm.done(vm.service.moveDisks(vm.id, { poolId }, BY))
const restore = (vm: WalkVm, backup: BackupRef, how: Partial<VmRestore>) =>
  vm.done(vm.service.backups.restore(backup, VmRestore.parse(how), BY))

async function deleteSnapshots(vm: WalkVm) {
  for (const { name } of await vm.listSnapshots()) await vm.deleteSnapshot(name)
}

async function backUp(vm: WalkVm) {
  const { result } = await vm.service.backups.backUp(vm.id, { targetId: 'target', labels: {}, quiesce: false }, BY)
  return { backup: { targetId: 'target', backupId: (await result).backup.id }, content: vm.content }
}

/** Waits for a task that the service starts by itself. */
async function automatic({ host, cluster }: WalkVm, kind: string) {
  const isOver = () => !host.isUp || cluster.tasks().some(task => task.kind === kind && task.status === 'succeeded')
  await expect.poll(isOver, SOON).toBe(true)
}

/** Every kind of task that locks a VM is here; tests/repo/walk.test.ts checks that. */
export const OPERATIONS = {
  'take a snapshot': { kinds: ['vm.snapshot'], run: vm => takeAnother(vm) },
  'take a snapshot with memory': { kinds: ['vm.snapshot'], run: vm => takeAnother(vm, { memory: true }) },
  'take a snapshot while off': { kinds: ['vm.snapshot'], power: 'off', run: vm => takeAnother(vm) },
  'take a scheduled snapshot': {
    kinds: ['vm.scheduled-snapshot'],
    async begin(vm) {
      // Far from now, so that it is due only once.
      const time = new Date(Date.now() + 12 * 3_600_000).toISOString().slice(11, 16)
      const schedule = SnapshotSchedule.parse({ every: 'day', time, timeZone: 'UTC', keep: 1 })
      await vm.service.schedules.adopt(vm.id, { schedule, scheduleDoneAt: 0 })
    },
    run: vm => automatic(vm, 'vm.scheduled-snapshot'),
  },
  revert: {
    kinds: ['vm.revert'],
    power: 'restarts',
    run: vm => vm.revert('base', { withoutMemory: true }),
    after: reverted,
  },
  'save, and revert with memory': {
    kinds: ['vm.revert'],
    power: 'restarts',
    run: vm => vm.revert('base', { saveAs: `saved ${vm.content.variables}` }),
    after: reverted,
  },
  'revert while off': {
    kinds: ['vm.revert'],
    power: 'off',
    run: vm => vm.revert('base', { withoutMemory: true }),
    after: reverted,
  },
  'repair a revert after a failover': {
    kinds: ['vm.repair', 'vm.take-over'],
    power: 'restarts',
    begin: async vm => await vm.cluster.takeOver(await vm.cutPowerAt('lead', () => vm.revert('base'))),
    run: async ({ host, service }) =>
      await expect.poll(() => (host.isUp ? service.failover.arriving() : []), SOON).toEqual([]),
    after: reverted,
  },
  'delete a snapshot': { kinds: ['vm.delete-snapshot'], run: vm => vm.deleteSnapshot('base') },
  'delete an older snapshot while off': {
    kinds: ['vm.delete-snapshot'],
    power: 'off',
    prepare: vm => vm.take('newer'),
    run: vm => vm.deleteSnapshot('base'),
  },

  start: { kinds: ['vm.start'], power: 'off', run: vm => vm.act('start') },
  stop: { kinds: ['vm.stop'], power: 'halts', run: vm => vm.act('stop') },
  'shut down': { kinds: ['vm.shutdown'], power: 'halts', run: vm => vm.act('shutdown') },
  reset: { kinds: ['vm.reset'], run: vm => vm.act('reset') },
  pause: { kinds: ['vm.pause'], power: 'halts', run: vm => vm.act('pause') },
  resume: { kinds: ['vm.resume'], power: 'halts', begin: vm => vm.act('pause'), run: vm => vm.act('resume') },
  'reboot with new hardware': {
    kinds: ['vm.reboot'],
    power: 'restarts',
    begin: vm => vm.update({ cpus: 1 }),
    run: vm => vm.act('reboot'),
  },
  'restart after a crash': {
    kinds: ['vm.restart'],
    power: 'halts',
    async run(vm) {
      vm.host.hypervisor.simulate.power(vm.id, 'crashed')
      await expect.poll(() => vm.shown.state.power, SOON).toBe('crashed')
      await vm.host.watchVms()
      await automatic(vm, 'vm.restart')
    },
  },

  'add a disk': {
    kinds: ['vm.add-disk'],
    run: vm => vm.done(vm.service.addDisk(vm.id, NewDisk.parse({ sizeGiB: 1, poolId: vm.cluster.poolIds.nas }), BY)),
    after: withBlankDisk,
  },
  'remove a disk': {
    kinds: ['vm.remove-disk'],
    run: vm => vm.done(vm.service.removeDisk(vm.id, secondDisk(vm).id, false, BY)),
    after: withoutSecondDisk,
  },
  'prepare for VirtIO': {
    kinds: ['vm.prepare-virtio'],
    async prepare(vm) {
      await vm.setPower('off')
      for (const { id } of vm.shown.config.disks) await vm.service.updateDisk(vm.id, id, { bus: 'sata' })
    },
    run: vm => vm.done(vm.service.prepareVirtio(vm.id, {}, BY)),
    after: withBlankDisk,
  },
  'switch to VirtIO': {
    kinds: ['vm.switch-to-virtio'],
    power: 'restarts',
    run: vm => vm.done(vm.service.switchToVirtio(vm.id, BY)),
  },

  'migrate live': { kinds: ['vm.migrate'], run: vm => migrate(vm, { live: true }) },
  'migrate with a shutdown': {
    kinds: ['vm.migrate', 'vm.arrive'],
    power: 'restarts',
    run: vm => migrate(vm, { shutDown: true, start: true }),
  },
  'move the disks to local storage': {
    kinds: ['vm.move-disks'],
    prepare: deleteSnapshots,
    run: vm => moveDisks(vm, vm.storage.localPoolId()),
  },
  'move a volume': {
    kinds: ['volume.move'],
    prepare: deleteSnapshots,
    run: vm => vm.done(vm.service.diskMoves.move(secondDisk(vm).volumeId, { poolId: vm.cluster.poolIds.san }, BY)),
  },
  'clone a volume': {
    kinds: ['volume.clone'],
    run: vm => vm.done(vm.storage.clones.clone(secondDisk(vm).volumeId, { name: 'copy', description: '' }, BY)),
  },
  'export a volume': {
    kinds: ['volume.export'],
    power: 'off',
    run: vm => vm.done(vm.storage.exports.volume(secondDisk(vm).volumeId, BY)),
  },

  'back up': {
    kinds: ['vm.backup'],
    // An evacuation cancels it.
    run: vm => backUp(vm).catch(error => expect(error).toBe(CANCELLED)),
  },
  'restore in place': prepared({
    kinds: ['vm.restore'],
    power: 'off',
    prepare: vm => deleteSnapshots(vm).then(() => backUp(vm)),
    run: (vm, { backup }) => restore(vm, backup, { replaceVmId: vm.id }),
    // Simulated backups have no disk data.
    after: (_, { content }) => ({ ...content, disks: content.disks.map(() => 0) }),
  }),
  'start from a backup': prepared({
    kinds: ['vm.restore'],
    prepare: backUp,
    run: (vm, { backup }) => restore(vm, backup, { name: 'restored', instant: true }),
  }),
  'test a backup': prepared({
    kinds: ['vm.boot-test'],
    prepare: backUp,
    run: async (vm, { backup }) => await (await vm.service.backups.bootTest(backup, { timeoutSeconds: 0 }, BY)).result,
  }),

  create: {
    kinds: ['vm.create'],
    run: vm =>
      vm.done(vm.service.create(wanted({ nics: [], disks: [{ sizeGiB: 1, poolId: vm.cluster.poolIds.nas }] }), BY)),
  },
  'create a linked clone': { kinds: ['vm.clone'], run: vm => clone(vm, { linked: true }) },
  'customise a full clone': {
    kinds: ['vm.clone', 'vm.customise'],
    // A simulated guest has no agent while it runs from a CD.
    prepare: vm => vm.deleteIso(),
    run: vm => clone(vm, { customise: true, start: true }).then(() => automatic(vm, 'vm.customise')),
  },
  export: { kinds: ['vm.export'], power: 'off', run: vm => vm.done(vm.service.export(vm.id, BY)) },
  import: prepared({
    kinds: ['vm.import'],
    async prepare(vm) {
      await vm.setPower('off')
      const exported = vm.service.export(vm.id, BY)
      await vm.done(exported)
      const [{ exportId }, { exports, uploads }] = [await exported, vm.storage]
      const { sizeBytes } = exports.get(exportId)
      const { id } = await uploads.announce({ name: 'web.ova', sizeBytes, description: '' })
      await uploads.append(id, 0, sizeBytes, exports.read(exportId, { first: 0, last: sizeBytes - 1 }))
      return id
    },
    run: (vm, uploadId) => vm.done(vm.service.import(VmImport.parse({ uploadId, name: 'imported' }), BY)),
  }),
  delete: {
    kinds: ['vm.delete'],
    power: 'off',
    // The round undoes it afterwards.
    run: remove,
  },
  'undo a deletion': {
    kinds: ['deleted-item.restore'],
    power: 'off',
    begin: remove,
    run: vm => undoNewest(vm.cluster),
  },
  purge: {
    kinds: ['deleted-item.purge'],
    power: 'off',
    begin: remove,
    run: vm => purgeNewest(vm.cluster),
    after: () => undefined,
  },
  'delete a disk': {
    kinds: ['vm.remove-disk'],
    prepare: deleteSnapshots,
    run: deleteDisk,
    after: withoutSecondDisk,
  },
  'undo the deletion of a disk': {
    kinds: ['deleted-item.restore'],
    prepare: deleteSnapshots,
    async begin(vm) {
      await deleteDisk(vm)
      vm.content = withoutSecondDisk(vm)
    },
    run: vm => undoNewest(vm.cluster),
  },
  'undo a restore in place': prepared({
    kinds: ['deleted-item.restore'],
    power: 'off',
    prepare: vm => deleteSnapshots(vm).then(() => backUp(vm)),
    async begin(vm, { backup }) {
      await restore(vm, backup, { replaceVmId: vm.id })
      vm.content = await vm.read()
      await vm.replicated()
    },
    run: vm => undoNewest(vm.cluster),
  }),
} satisfies Record<string, Operation>

export type OperationName = keyof typeof OPERATIONS
