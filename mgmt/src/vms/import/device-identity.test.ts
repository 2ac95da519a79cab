import { expect, it } from 'vitest'
import { parsers } from '../../core/parsers/index.ts'
import { esxiDisk, vmx } from '../../testing/vmware.ts'
import { importPlanParser } from './import.parser.ts'
import { reportOf } from './report.rules.ts'
import { vmwareSlot } from './source.rules.ts'

const UUID_LINE = 'ddb.uuid = "60 00 C2 9a 1b 2c 3d 4e-5f 60 71 82 93 a4 b5 c6"\n'
const SERIAL = '6000c29a1b2c3d4e5f60718293a4b5c6'

function plan(settings = {}, { keepBiosUuid = true } = {}) {
  const fileDetails = Object.entries(esxiDisk('web', Buffer.alloc(4096))).map(([name, content]) => ({
    name,
    sizeBytes: content.length,
    ...(typeof content === 'string' && { descriptor: content + UUID_LINE }),
  }))
  const text = vmx({ 'disk.EnableUUID': 'TRUE', 'ethernet0.pciSlotNumber': '192', ...settings })
  const choices = { networks: { 'VM Network': 'lan' }, keepBiosUuid, keepMacAddresses: true }
  return parsers.run(
    importPlanParser,
    { descriptor: { format: 'vmx', text, fileDetails }, choices },
    { caller: 'test' },
  )
}
const report = async (settings = {}) =>
  reportOf(await plan(settings), { ofMac: () => undefined, ofUuid: () => undefined })

it('keeps the serial number and the interface name of a Linux guest', async () => {
  expect(await plan()).toMatchObject({ disks: [{ serial: SERIAL, bus: 'scsi' }], nics: [{ pciSlot: 192 }] })
  const { kept, actions } = await report()
  expect(kept.join()).toMatch(new RegExp(`serial number ${SERIAL}.*interface name ens192`))
  expect(actions.join()).not.toContain('Interface names may change')
})

it('says that SATA shortens the serial number, and leaves the slots of Windows alone', async () => {
  const { kept, changed } = await report({ guestOS: 'windows2019srv-64' })
  expect(changed.join()).toContain(`shortened to ${SERIAL.slice(0, 20)}:`)
  expect(kept.join()).not.toContain('ens192')
})

it('keeps nothing that the guest did not see, or that was not asked for', async () => {
  const plans = [await plan({ 'disk.EnableUUID': 'FALSE' }), await plan({}, { keepBiosUuid: false })]
  expect(plans.map(({ disks, nics }) => [disks[0]?.serial, nics[0]?.pciSlot])).toEqual([
    [undefined, 192],
    [undefined, 192],
  ])
})

it('reads slot numbers', () => {
  expect(['33', 256, '1184', '2240'].map(vmwareSlot)).toEqual([33, 256, 161, 194])
  expect(['-1', '', 'x', '1.5', '99999', null].map(vmwareSlot).filter(Boolean)).toEqual([])
})

it.each(['rhel6-64', 'debian8-64'])('gives %s, which is older than VirtIO, an adapter that it knows', async guestOS => {
  expect(await plan({ guestOS, 'ethernet0.virtualDev': 'vlance' })).toMatchObject({ nics: [{ model: 'e1000' }] })
})
