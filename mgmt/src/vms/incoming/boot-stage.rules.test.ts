import { expect, it } from 'vitest'
import { biosStage, uefiStage } from './boot-stage.rules.ts'

const STARTED = 'BdsDxe: starting Boot0001 "UEFI Misc Device" from PciRoot(0x0)/Pci(0x2,0x0)\r\n'
const SHELL = 'BdsDxe: starting Boot0002 "EFI Internal Shell" from Fv(7CB8BDC9)/FvFile(7C04A583)\r\n'

it.each([
  ['', 'firmware'],
  [STARTED, 'loader'],
  [`${STARTED}BdsDxe: failed to start Boot0001 "UEFI Misc Device": Not Found\r\n`, 'firmware'],
  [SHELL.slice(0, 30), 'firmware'],
  [STARTED + SHELL, 'stuck'],
  ['BdsDxe: No bootable option or device was found.\r\n', 'stuck'],
])('the output %j of UEFI firmware means the stage %s', (serial, stage) => {
  expect(uefiStage(serial, false)).toBe(stage)
})

it('a BIOS that has only read boot sectors has started no boot loader', () => {
  expect([biosStage(1024, 2), biosStage(32_768, 2)]).toEqual(['firmware', 'loader'])
})
