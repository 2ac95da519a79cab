import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import { importUpload, upload } from '../../testing/imports.ts'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'
import { parseOvf } from './ovf.rules.ts'

it('an exported VM can be imported again unchanged', async () => {
  await using t = await testVms()
  const { exports } = t.storage
  const id = await t.make({
    cpus: 8,
    sockets: 2,
    threads: 2,
    memoryMiB: 1536,
    description: 'a < b & c',
    firmware: 'uefi',
    secureBoot: true,
    tpm: true,
    biosUuid: '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b',
    serialNumber: 'SN <7>',
    disks: ['sata', ...DiskBus.options].map(bus => ({ sizeGiB: 1, bus })),
    nics: NicModel.options.map(model => ({ networkId: NETWORK_ID, model })),
  })
  const { task, exportId } = await t.service.export(id, BY)
  expect((await t.core.tasks.wait(task.id)).status).toBe('succeeded')
  const { fileName, sizeBytes } = exports.get(exportId)
  expect(fileName).toBe('web-1.ova')
  const ova = await buffer(exports.read(exportId, { first: 0, last: sizeBytes - 1 }))
  expect(ova).toHaveLength(sizeBytes)

  const hardwareOf = (vmId: string) => {
    const { disks, nics, generationId: _, maxCpus: _max, ...config } = t.service.get(vmId).vm.config
    return { ...config, buses: disks.map(({ bus }) => bus), nics: nics.map(({ id: _id, ...nic }) => nic) }
  }
  const original = hardwareOf(id)
  await t.ended(t.service.remove(id, true, BY))
  const choices = { networks: { nat: NETWORK_ID }, keepMacAddresses: true, keepBiosUuid: true }
  const { vmId, ended } = await importUpload(t, await upload(t, ova), choices)
  expect(ended.error).toBeNull()
  expect(hardwareOf(vmId)).toEqual(original)
  expect((await t.storage.volumes.list({})).map(({ config }) => config.sizeBytes)).toEqual(
    original.buses.map(() => 2 ** 30),
  )

  // What other products read.
  const ovf = ova.toString('utf8', 512, ova.indexOf('</Envelope>') + 11).replace(/ lqx:\w+="[^"]*"/g, '')
  const { disks, nics, sockets } = parseOvf(ovf)
  expect(new Set(disks.map(({ bus }) => bus))).toEqual(new Set(['sata', 'nvme', 'lsi-logic', 'pvscsi', 'lsi-sas']))
  expect([sockets, nics.map(({ model }) => model)]).toEqual([2, ['e1000', 'e1000e', 'e1000', 'vmxnet3']])
})

it('a VM that is on is not exported', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true })
  await expect(t.service.export(id, BY)).rejects.toMatchObject({ code: 'illegal_state' })
})
