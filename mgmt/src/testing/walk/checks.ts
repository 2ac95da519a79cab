import { glob } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { chainOf } from '../../storage/driver/volume.files.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { isInProgress } from '../../vms/migration/migration.rules.ts'
import { rebootJournal } from '../../vms/power/vm.reboot.ts'
import { snapshotKind } from '../../vms/snapshots/snapshot.kind.ts'
import { BY } from '../vms.ts'
import { emptyBin } from './bin.ts'
import type { WalkCluster } from './cluster.ts'
import { WalkVm } from './vm.ts'

/** No note, hold, stray definition or unowned file is left, once the recycle bin is empty. */
export async function expectTidy(cluster: WalkCluster): Promise<void> {
  const { hosts, store, root } = cluster
  await emptyBin(cluster)
  const vmIds = await readKind(store, vmKind).ids()
  const snapshots = await readKind(store, snapshotKind).list()
  expect(
    snapshots.filter(each => isInProgress(each) || each.config.forClones || !vmIds.includes(each.config.vmId)),
    'unfinished snapshots',
  ).toEqual([])
  const tops = snapshots.flatMap(({ config }) => config.disks.map(({ file }) => file))
  const volumes = await readKind(store, volumeKind).list()
  for (const { id: hostId, name, running, hypervisor } of hosts) {
    const { core, service, storage } = running
    await storage.collectGarbage()
    for (const { id, state } of service.list())
      expect({ ...state, isLocked: core.tasks.isLocked(id) }).toMatchObject({
        phase: 'ready',
        problem: null,
        isLocked: false,
      })
    const idsOf = (vms: readonly { id: string }[]) => vms.map(({ id }) => id).sort()
    expect(idsOf(await hypervisor.driver.list()), `definitions on ${name}`).toEqual(idsOf(service.list()))
    expect(await rebootJournal(core).ids(), `reboot notes on ${name}`).toEqual([])
    for (const volume of volumes) if (volume.hostId === hostId) tops.push(await storage.volumeForVm(volume.id))
  }
  const used = (await Promise.all(tops.map(top => chainOf(top)))).flatMap(({ paths }) => paths)
  const isOwned = (path: string) =>
    used.includes(path) ||
    volumes.some(({ id }) => path.endsWith(`${id}.qcow2`)) ||
    snapshots.some(({ id, config }) => config.memory && path.endsWith(`${id}.memory`))
  const files = await Array.fromAsync(glob(join(root, '*/{volumes/*,snapshots/*.memory}')))
  expect(
    files.filter(path => !isOwned(path)),
    'unowned files',
  ).toEqual([])
}

/** The VMs that an operation has created beside `vm`. */
export const othersOf = ({ cluster, id }: WalkVm): WalkVm[] =>
  cluster.hosts
    .flatMap(host => host.running.service.records())
    .flatMap(other => (other.id === id ? [] : new WalkVm(cluster, other.id)))

export async function deleteVm(vm: WalkVm): Promise<void> {
  await vm.setPower('off')
  await vm.done(vm.service.remove(vm.id, true, BY))
}

/** Every listed snapshot can be reverted to and has its content, even without the ISO that it names. */
export async function expectSnapshots(vm: WalkVm): Promise<void> {
  await vm.deleteIso()
  for (const [name, content] of vm.snapshots) {
    await vm.revert(name)
    expect(await vm.read(), `the snapshot "${name}"`).toEqual(content)
  }
}
