import { attribute, type El, elements, find, parseXml, remove, writeXml } from '../../core/lib/xml.ts'
import type { VmSpec } from '../vm.driver.ts'
import { driveElement, takeTarget } from './devices.ts'
import { pathOf, setSource } from './source.ts'
import { alias, aliasOf, files } from './spec.ts'

/** The drive for the answer file of Windows Setup. It is on SATA, for which Setup needs no driver. */

const isSetupDrive = (device: El) => aliasOf(device) === alias.setupCd
const driveIn = (root: El) => elements(find(root, 'devices')).find(isSetupDrive)
const targetOf = (disk: El) => attribute(find(disk, 'target'), 'dev') ?? ''

function emptied(drive: El): El {
  remove(drive, ({ name }) => name === 'backingStore')
  setSource(drive, null)
  return drive
}

/** Adds or removes the drive. It comes after the disks, so that none of them moves when it goes. */
export function setSetupDrive(devices: El, { id, setupFiles }: VmSpec): void {
  if (setupFiles === undefined) remove(devices, isSetupDrive)
  else if (!elements(devices).some(isSetupDrive)) {
    const taken = new Set(elements(devices, 'disk').map(targetOf))
    devices.children.push(
      driveElement(alias.setupCd, files.setupCd(id), { dev: takeTarget('sata', taken), bus: 'sata' }),
    )
  }
}

/** The drive without its CD; undefined unless the domain is running and has that inserted. */
export function ejectedSetupDrive(xml: string): string | undefined {
  const root = parseXml(xml)
  const drive = driveIn(root)
  const isRunning = attribute(root, 'id') !== undefined
  if (!isRunning || drive === undefined || pathOf(drive) === undefined) return undefined
  return writeXml(emptied(drive))
}

/** A domain that was saved during Setup keeps the drive, but has the CD only as long as its definition does. */
export function withCurrentSetupCd(saved: string, defined: string): string {
  const root = parseXml(saved)
  const drive = driveIn(root)
  if (drive === undefined || driveIn(parseXml(defined)) !== undefined) return saved
  emptied(drive)
  return writeXml(root)
}
