import { describe, expect, test } from 'vitest'
import { openRecords } from '../../core/kinds/record-store.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { BY } from '../../testing/vms.ts'
import { expectSnapshots, expectTidy, othersOf } from '../../testing/walk/checks.ts'
import { WalkCluster } from '../../testing/walk/cluster.ts'
import { OPERATIONS } from '../../testing/walk/operations.ts'
import { WalkVm } from '../../testing/walk/vm.ts'
import { type Move, savedFirmwareRecord } from './snapshot.kind.ts'
import { snapshotRecords } from './snapshot.store.ts'

const logOf = ({ log }: { log: { message: string }[] }) => log.map(({ message }) => message).join('\n')

async function migrate(vm: WalkVm) {
  await OPERATIONS['migrate live'].run(vm)
  await vm.cluster.settle()
}

async function failOver(vm: WalkVm) {
  const { host, cluster } = vm
  await vm.replicated()
  await host.powerOff()
  await cluster.takeOver(host)
  await cluster.settle()
  return host
}

test('memory stays on its host, is refused elsewhere before anything is lost, and goes with its snapshot', async () => {
  await using cluster = await WalkCluster.start()
  const vm = await WalkVm.create(cluster)
  const { host: first } = vm
  await vm.take('warm', { memory: true })
  await vm.write()
  await migrate(vm)
  await expect(vm.revert('warm', { withoutMemory: false })).rejects.toThrow('You can revert without memory')
  expect([vm.shown.state.power, await vm.read()]).toEqual(['running', vm.content])
  await vm.revert('warm', { withoutMemory: true })
  expect([vm.shown.state.power, await vm.read()]).toEqual(['running', vm.snapshots.get('warm')])

  await migrate(vm)
  expect(logOf(await vm.revert('warm', { withoutMemory: false }))).toContain('Restoring the memory')
  await migrate(vm)
  await vm.deleteSnapshot('warm')
  await first.restartService()
  await expectTidy(cluster)
})

/** Older data has the firmware states of snapshots only on their hosts. */
async function deleteSavedFirmware({ store }: WalkCluster): Promise<void> {
  const stored = openRecords(store, savedFirmwareRecord)
  for (const id of await stored.ids()) await stored.delete(id)
}

test.each([
  ['a snapshot', "the snapshot's", false],
  ['an older snapshot', "the VM's", true],
])('a clone of %s from a failed host gets %s UEFI variables, and no deleted ISO', async (_, __, isOlder) => {
  await using cluster = await WalkCluster.start()
  const vm = await WalkVm.create(cluster)
  await vm.take('base')
  await vm.write()
  await vm.deleteIso()
  if (isOlder) await deleteSavedFirmware(cluster)
  await (await failOver(vm)).boot()
  const { id: snapshotId, state } = await vm.snapshot('base')
  expect(state.warnings).toEqual([expect.stringContaining('The CD drive is left empty')])
  const log = logOf(await vm.done(vm.service.clone(vm.id, VmClone.parse({ name: 'clone', snapshotId }), BY)))
  expect(log).toContain('The CD drive is left empty')
  expect(log.includes('clones get the current ones of web')).toBe(isOlder)
  const expected = { ...vm.snapshots.get('base'), ...(isOlder && { variables: vm.content.variables }) }
  expect(await othersOf(vm)[0]?.read()).toEqual(expected)
})

test('firmware states from before the update are replicated, and equal ones once', async () => {
  await using cluster = await WalkCluster.start()
  const stored = openRecords(cluster.store, savedFirmwareRecord)
  const vm = await WalkVm.create(cluster)
  for (const name of ['one', 'two']) await vm.take(name)
  await vm.write()
  await deleteSavedFirmware(cluster)
  for (const host of cluster.hosts) await host.restartService()
  expect(await stored.ids()).toHaveLength(1)
  await vm.deleteSnapshot('one')
  await (await failOver(vm)).boot()
  await expectSnapshots(vm)
  await vm.setPower('off')
  await vm.done(vm.service.remove(vm.id, true, BY, { isFinal: true }))
  expect(await stored.ids()).toEqual([])
})

describe.each(['take', 'revert'] as const)(
  'a %s that an earlier version has left unrepaired after a failover',
  kind => {
    /** That version switched one disk after the other, and the next host started the VM on the files that it found. */
    async function leave(vm: WalkVm, switchedDisks: number) {
      await vm.setPower('off')
      const { storage, service, host } = vm
      const { id } = await vm.snapshot('base')
      const base = service.snapshots.stateOf(vm.id, id)
      const moves: Move[] = []
      for (const [index, { volumeId, file: saved }] of base.disks.entries()) {
        const { path, format } = await storage.volumeForVm(volumeId)
        const [file, next] = [kind === 'take' ? { path, format } : saved, await storage.layers.nextFile(volumeId)]
        moves.push({ volumeId, file, next })
        await storage.layers.add(volumeId, file, next)
        if (index < switchedDisks) host.hypervisor.simulate.snapshot(vm.id, base.vm.disks[index]?.id ?? '', next.path)
      }
      await vm.update({ memoryMiB: 512 })
      await vm.write()
      const records = snapshotRecords(host.running.core)
      const disks = moves.map(({ volumeId, file }) => ({ volumeId, file }))
      const config = { ...base, title: 'cut', parentId: id, disks, take: moves }
      // The firmware state of the snapshot has stayed on the failed host.
      await storage.layers.removeState(id)
      await deleteSavedFirmware(vm.cluster)
      return async () =>
        kind === 'take'
          ? await records.create({ name: 'snapshot', phase: 'creating', hostId: host.id, config })
          : await records.update(id, { config: { ...base, revert: { moves, start: true } } })
    }

    test('loses nothing when the VM is recovered from a host that still ran that version', async () => {
      await using cluster = await WalkCluster.start()
      const vm = await WalkVm.create(cluster)
      await vm.take('base')
      await (await leave(vm, 1))()
      await (await failOver(vm)).boot()
      await cluster.settle()
      const [first] = (await vm.read()).disks
      if (kind === 'revert') await vm.revert('Before the repair of a revert')
      expect([first, (await vm.read()).disks[1]]).toEqual(vm.content.disks)
      await expectTidy(cluster)
    })

    const cases = [0, 1, 2].flatMap(disks =>
      ['running', 'off', 'off, with a later snapshot'].map(how => [disks, how] as const),
    )
    test.each(cases)('loses nothing at the update: %i of 2 disks switched, and the VM is %s', async (disks, how) => {
      await using cluster = await WalkCluster.start()
      const vm = await WalkVm.create(cluster)
      await vm.take('base')
      await vm.write()
      const record = await leave(vm, disks)
      if (how.includes('later')) await vm.take('later').then(() => vm.write())
      if (how !== 'running') await vm.setPower('off')
      const { config, state } = vm.shown
      await record()

      await vm.host.restartService()
      expect(vm.shown).toMatchObject({ config, state: { startedAt: state.startedAt, problem: null } })
      // A task of the service that fails raises an alert.
      const failed = vm.host.running.core.tasks.list({ limit: 10, status: 'failed' }).items
      const alert = {
        requestor: 'system',
        error: { message: expect.stringContaining('all disks are kept as they are') },
      }
      expect(failed).toMatchObject(kind === 'revert' && disks === 1 ? [alert] : [])
      await vm.setPower('off')
      await vm.setPower('running')
      expect(await vm.read()).toEqual(vm.content)
      for (const [name, content] of vm.snapshots) {
        await vm.revert(name)
        expect((await vm.read()).disks).toEqual(content.disks)
      }
      await expectTidy(cluster)
    })
  },
)
