import { expect, it } from 'vitest'
import { devicesIn } from './osd-devices.ts'

it('names the disk of each OSD by model and serial number, or else by its path', () => {
  const reply = [
    { id: 0, devices: 'sdb', device_ids: 'sdb=ATA_EXAMPLE_S1', rotational: '0' },
    { id: 1, devices: 'sdc,sdd', device_ids: 'sdc=EXAMPLE_LUN_7,sdd=EXAMPLE_LUN_7' },
    { id: 2, devices: 'vdb', device_ids: '' },
    // It has never started.
    { id: 3 },
  ]
  expect(Object.fromEntries(devicesIn(reply))).toEqual({ 0: 'ATA_EXAMPLE_S1', 1: 'EXAMPLE_LUN_7', 2: '/dev/vdb' })
  expect(devicesIn(undefined).size).toBe(0)
})
