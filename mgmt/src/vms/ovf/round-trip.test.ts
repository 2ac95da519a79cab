import { buffer } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { differingPaths, fullVmConfig } from '../../testing/full-vm-config.ts'
import { importUpload, upload } from '../../testing/imports.ts'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'
import { storedBus } from '../devices/devices.rules.ts'
import { planImport } from '../import/import.plan.ts'
import { reportOf } from '../import/report.rules.ts'
import { withCurrentSettings } from '../lifecycle/current-settings.rules.ts'
import { isClosed } from '../restrictions/restrictions.rules.ts'
import { vmRecords } from '../vm.store.ts'
import { writeOvf } from './ovf.write.rules.ts'
import { CARRIED } from './settings.schema.ts'

it('an OVA brings back every setting, or both ends name it', async () => {
  await using t = await testVms()
  const id = await t.make({ disks: [{ sizeGiB: 1 }] })
  const stored = (vmId: string) => t.service.records().find(vm => vm.id === vmId)?.config ?? expect.fail('no VM')
  const full = fullVmConfig({ networkId: NETWORK_ID, volumeId: stored(id).disks[0]?.volumeId ?? '' })
  const disks = full.disks.map(({ removal: _, temporary: _temporary, serial: _serial, ...disk }) => ({
    ...disk,
    ...storedBus('nvme'),
  }))
  const original = { ...full, disks, folderId: null, resourcePoolId: null, guestType: 'linux' } as const
  await vmRecords(t.core).update(id, { config: original })
  await expect.poll(() => stored(id).description).toBe(full.description)

  const { task, exportId } = await t.service.export(id, BY)
  const { log } = await t.core.tasks.wait(task.id)
  const { exports } = t.storage
  const ova = await buffer(exports.read(exportId, { first: 0, last: exports.get(exportId).sizeBytes - 1 }))
  for (const secret of [full.cloudInit.passwordHash, 'timezone']) expect(ova.includes(secret)).toBe(false)
  const serial = t.service.get(id).vm.config.disks[0]?.serial
  await vmRecords(t.core).update(id, { config: { ...original, nics: [] } })
  await expect.poll(() => stored(id).nics).toEqual([])

  const choices = { name: 'again', networks: { nat: NETWORK_ID }, keepMacAddresses: true, keepBiosUuid: true }
  const { vmId, ended } = await importUpload(t, await upload(t, ova), choices)
  expect(ended.error).toBeNull()
  expect(t.service.get(vmId).vm.config.disks[0]?.serial).toBe(serial)
  const NEW = ['disks.0.id', 'disks.0.serial', 'disks.0.volumeId', 'nics.0.id', 'generationId']
  const NAMED = {
    cdromImageId: 'inserted CDs',
    cloudInit: 'cloud-init',
    cpuLimitCeiling: 'binding of members',
    cpuPriority: 'CPU priority',
    customisation: 'customisation',
    'disks.0.attached': 'attached volumes',
    'disks.0.limits.ceiling': 'binding of members',
    driversImageId: 'inserted CDs',
    hugePages: 'huge pages',
    minMemoryMiB: 'minimum memory',
    'nics.0.addresses': 'addresses of network adapters',
    'nics.0.allowMacSpoofing': 'MAC spoofing',
    'nics.0.fixedAddress': 'addresses of network adapters',
    pciDevices: 'PCI devices',
    pinnedCpus: 'CPU pinning',
    startOrder: 'start order',
    syncClock: 'clock',
    usbDevices: 'USB devices',
  }
  const differing = differingPaths(original, { folderId: null, resourcePoolId: null, ...stored(vmId) })
  expect(differing.filter(path => !NEW.includes(path))).toEqual(Object.keys(NAMED))
  for (const lines of [log, ended.log])
    for (const words of Object.values(NAMED)) expect(lines.map(line => line.message).join()).toContain(words)
})

describe('the settings in a file', () => {
  const disk = { fileName: 'disk.vmdk', sizeBytes: 1, virtualSizeBytes: 2 ** 30 }
  const ovf = writeOvf({ id: fullVmConfig().biosUuid, name: 'web', config: fullVmConfig() }, ['lan'], [disk])
  const planWith = (settings: object | string) => {
    const text = typeof settings === 'string' ? settings : JSON.stringify(settings).replaceAll('"', '&quot;')
    const changed = ovf.replace(/lqx:settings="[^"]*"/, () => `lqx:settings="${text}"`)
    return planImport({ format: 'ovf', text: changed }, { networks: {} })
  }
  const valid = { config: {}, tags: [], disks: [{}], nics: [{}], omitted: [] }

  it('grant no privilege', () => {
    expect(Object.keys(CARRIED).filter(isClosed)).toEqual([])
    const config = { pciDevices: ['0000:01:00.0'], cpuPriority: 'high', ioThreads: 2 }
    expect(planWith({ ...valid, config }).source.settings?.config).toEqual({ ioThreads: 2 })
  })

  it.each([
    '{',
    { ...valid, config: { ioThreads: -1 } },
    { ...valid, disks: [] },
    { ...valid, disks: [{ limits: { iops: 100, burstIops: 50 } }] },
  ])('are reported and left out when they are invalid: %j', settings => {
    const plan = planWith(settings)
    expect(plan.source.settings).toBeUndefined()
    expect(reportOf(plan, { ofMac: () => undefined, ofUuid: () => undefined }).changed.join()).toContain('invalid ones')
  })
})

it('a revert brings back what the guest sees, and nothing else', () => {
  const then = fullVmConfig()
  const { cpus, memoryMiB, firmware, hardwareVirtualisation, bootOrder } = then
  const now = VmConfig.parse({
    description: '',
    cpus,
    memoryMiB,
    firmware,
    hardwareVirtualisation,
    bootOrder,
    autostart: false,
    cdromImageId: null,
    disks: [],
    nics: [],
    tags: [],
  })
  expect(differingPaths(then, withCurrentSettings(now, then))).toEqual([
    ...['autostart', 'description', 'folderId', 'minMemoryMiB', 'protected', 'resourcePoolId', 'restartElsewhere'],
    ...['startOrder', 'syncClock', 'tags.0', 'template'],
  ])
})
