import { expect, test } from 'vitest'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { recordKey } from '../../testing/keys.ts'
import { BY, NETWORK_ID, testVms, wanted } from '../../testing/vms.ts'
import { whyNotWhileRunning } from '../migration/migration.rules.ts'
import { SnapshotCreate } from '../snapshots/snapshot.schema.ts'

const BIOS_UUID = '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b'
const disks = (...buses: string[]) => buses.map(bus => ({ sizeGiB: 1, bus }))
const FROM_VMWARE = {
  disks: disks('pvscsi', 'nvme'),
  nics: [{ networkId: NETWORK_ID, model: 'vmxnet3', mac: '00:50:56:aa:bb:cc' }],
  biosUuid: BIOS_UUID,
  serialNumber: 'VMware-56 4d 1c 2a',
}

test('the API and the hypervisor have the exact devices, the record only values that earlier versions know', async () => {
  await using t = await testVms()
  const id = await t.make(FROM_VMWARE)
  const exact = { disks: [{ bus: 'pvscsi' }, { bus: 'nvme' }], nics: [{ model: 'vmxnet3', mac: '00:50:56:aa:bb:cc' }] }
  expect(t.service.get(id).vm.config).toMatchObject({ ...exact, biosUuid: BIOS_UUID, firmware: 'bios' })
  expect((await t.driver.get(id))?.hardware).toMatchObject(exact)
  expect((await t.core.store.get(recordKey('vms', id)))?.value).toMatchObject({
    config: { disks: [{ bus: 'scsi' }, { bus: 'scsi' }], nics: [{ model: 'e1000e' }] },
  })
})

test('a clone has the same devices and an identity of its own', async () => {
  await using t = await testVms()
  const id = await t.make(FROM_VMWARE)
  const { task, vmId } = await t.service.clone(id, VmClone.parse({ name: 'copy' }), BY)
  await t.core.tasks.wait(task.id)
  const [original, clone] = [t.service.get(id).vm.config, t.service.get(vmId).vm.config]
  expect(clone).toMatchObject({ disks: [{ bus: 'pvscsi' }, { bus: 'nvme' }], nics: [{ model: 'vmxnet3' }] })
  expect(clone.biosUuid).toBeUndefined()
  expect(clone.serialNumber).toMatch(/^LQX-/)
  expect([undefined, original.generationId]).not.toContain(clone.generationId)
})

test('each revert gives a new generation ID, and resets options that were chosen after the snapshot', async () => {
  await using t = await testVms()
  const id = await t.make()
  await t.ended(t.service.snapshots.take(id, SnapshotCreate.parse({ name: 'then' }), BY))
  await t.service.update(id, { tpm: true }, t.service.get(id).revision)
  const { currentId } = await t.service.snapshots.list(id)
  const seen = [t.service.get(id).vm.config.generationId]
  for (const _ of [1, 2]) {
    await t.ended(t.service.snapshots.revert(id, currentId ?? '', { discardCurrentState: true }, BY))
    seen.push(t.service.get(id).vm.config.generationId)
  }
  expect(new Set([undefined, ...seen]).size).toBe(4)
  // A definition keeps an option that the config omits.
  expect(t.service.get(id).vm.config.tpm).toBe(false)
})

test.each([BIOS_UUID.toUpperCase(), `{${BIOS_UUID}}`, '56 4d 1c 2a 7f 3b 09 e4-d1 a0 5c 6b 7e 8f 9a 0b'])(
  'the BIOS UUID may be written as %s',
  biosUuid => expect(wanted({ biosUuid }).biosUuid).toBe(BIOS_UUID),
)

test('a UUID or serial number cannot carry anything else to QEMU', () => {
  expect(() => wanted({ biosUuid: `${BIOS_UUID},serial=x` })).toThrow(/32 hexadecimal digits/)
  expect(() => wanted({ serialNumber: 'a\nb' })).toThrow(/printable/)
})

test('no change leaves a VM with UEFI firmware and a first disk that it cannot boot from', async () => {
  await using t = await testVms()
  const reason = /UEFI firmware cannot boot from LSI Logic SAS/
  await expect(t.make({ firmware: 'uefi', disks: disks('lsi-sas') })).rejects.toThrow(reason)
  const bios = await t.make({ name: 'bios', disks: disks('lsi-sas') })
  await expect(t.service.update(bios, { firmware: 'uefi' }, t.service.get(bios).revision)).rejects.toThrow(reason)
  const uefi = await t.make({ name: 'uefi', firmware: 'uefi', disks: disks('sata', 'lsi-sas') })
  const first = t.service.get(uefi).vm.config.disks[0]?.id ?? ''
  await expect(t.service.updateDisk(uefi, first, { bus: 'lsi-sas' })).rejects.toThrow(reason)
})

test('the bus of a disk changes while the VM is off, and the disk keeps its limits', async () => {
  await using t = await testVms()
  const id = await t.make({ disks: disks('pvscsi'), start: true })
  const diskId = t.service.get(id).vm.config.disks[0]?.id ?? ''
  await t.service.updateDisk(id, diskId, { limits: { iops: 100 }, bus: 'pvscsi' })
  await expect(t.service.updateDisk(id, diskId, { bus: 'scsi' })).rejects.toThrow(/shut it down/)
  await expect(t.service.removeDisk(id, diskId, false, BY)).rejects.toThrow(/PVSCSI disks cannot be added or removed/)
  await t.ended(t.service.power(id, 'stop', BY))
  await t.service.updateDisk(id, diskId, { bus: 'scsi' })
  expect((await t.driver.get(id))?.hardware.disks).toMatchObject([{ bus: 'scsi', limits: { iops: 100 } }])
})

test('another model of an adapter is pending until the restart', async () => {
  await using t = await testVms()
  const id = await t.make({ nics: FROM_VMWARE.nics, start: true })
  const { vm } = await t.service.updateNic(id, t.service.get(id).vm.config.nics[0]?.id ?? '', { model: 'e1000e' })
  expect(vm.state.pending).toMatchObject([{ now: 'VMware vmxnet3', next: 'Intel e1000e' }])
})

test('a VM with an NVMe disk neither saves its memory nor migrates live', async () => {
  await using t = await testVms()
  const id = await t.make({ disks: disks('nvme'), start: true })
  const withMemory = SnapshotCreate.parse({ name: 'all', memory: true })
  await expect(t.service.snapshots.take(id, withMemory, BY)).rejects.toThrow(/NVMe/)
  const observed = await t.driver.get(id)
  expect(observed && whyNotWhileRunning(observed)).toMatch(/NVMe/)
})

test('a VM is created with as many disks and adapters as it can have', async () => {
  await using t = await testVms()
  const many = (count: number, bus = 'virtio') => disks(...Array<string>(count).fill(bus))
  const nics = (count: number) => Array(count).fill({ networkId: NETWORK_ID })
  const { config } = t.service.get(await t.make({ disks: many(32), nics: nics(16) })).vm
  expect([config.disks.length, config.nics.length]).toEqual([32, 16])
  expect(() => wanted({ disks: many(33) })).toThrow(/at most 32 disks/)
  expect(() => wanted({ nics: nics(17) })).toThrow(/at most 16 network adapters/)
  await expect(t.make({ name: 'nvme', disks: many(13, 'nvme') })).rejects.toThrow(/at most 12 NVMe disks/)
})
