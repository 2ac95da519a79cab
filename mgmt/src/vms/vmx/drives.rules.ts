import { LIMITS } from '../../model/hardware/limits.rules.ts'
import {
  bootDiskFirst,
  type DiskTrait,
  type Notes,
  refused,
  type SourceBus,
  type SourceDisk,
  type SourceFile,
  short,
  traitsOfMode,
} from '../import/source.rules.ts'
import { isOff, isOn, type Settings } from './settings.rules.ts'

/** The disks and CDs of a .vmx file. */

/** In the order in which a VM usually got them. */
const BUSES = ['scsi', 'sata', 'nvme', 'ide'] as const

const SCSI_CONTROLLERS = new Map<string | undefined, SourceBus>([
  ['pvscsi', 'pvscsi'],
  ['lsisas1068', 'lsi-sas'],
  ['lsilogic', 'lsi-logic'],
  ['buslogic', 'buslogic'],
])

const controllerOf = (drive: string) => drive.split(':')[0] ?? ''
const fileNameIn = (path: string) => path.replace(/^.*[\\/\]] ?/s, '')

function traitsOf(settings: Settings, drive: string): DiskTrait[] {
  const sharing = [settings.get(`${drive}.sharing`), settings.get(`${controllerOf(drive)}.sharedbus`)]
  const isShared = sharing.some(value => /multi-writer|virtual|physical/i.test(value ?? ''))
  return [...traitsOfMode(settings.get(`${drive}.mode`)), ...(isShared ? (['shared'] as const) : [])]
}

/** VMware keeps the order of disks in the NVRAM, unless `bios.hddOrder` overrides it. */
function bootIndexOf(settings: Settings, disks: readonly { drive: string; file: SourceFile }[], notes: Notes): number {
  const order =
    settings
      .get('bios.hddorder')
      ?.toLowerCase()
      .split(/\s*,\s*/) ?? []
  const stated = order.map(name => disks.findIndex(({ drive }) => drive === name)).find(index => index >= 0)
  if (stated !== undefined) return stated
  const firsts = BUSES.flatMap(bus => disks.find(({ drive }) => drive.startsWith(bus)) ?? [])
  // Later disks get a number: web_1.vmdk on ESXi, web-0.vmdk on Workstation. Snapshots add six digits.
  const boot = firsts.find(({ file }) => !/[_-]\d{1,2}(-\d{6})?\.vmdk$/i.test(file.name)) ?? firsts[0]
  const other = firsts.find(disk => disk !== boot)
  if (boot === undefined || other === undefined) return 0
  notes.actions.push(
    `The disks are on different kinds of controllers, and the VMX file does not say which one boots. ${short(fileNameIn(boot.file.name))} is taken as the boot disk. For another one, add a line such as bios.hddOrder = "${other.drive}" to the file.`,
  )
  return disks.indexOf(boot)
}

export function drivesOf(settings: Settings, notes: Notes): { disks: SourceDisk[]; cds: SourceFile[] } {
  const disks: (SourceDisk & { drive: string; file: SourceFile })[] = []
  const cds: SourceFile[] = []
  for (const kind of BUSES) {
    for (const drive of settings.devices(new RegExp(`^${kind}\\d+:\\d+$`))) {
      const path = settings.get(`${drive}.filename`) ?? ''
      const type = settings.get(`${drive}.devicetype`) ?? ''
      // The file decides: edited configurations keep the type of the drive that was there before.
      const isDisk = /\.vmdk$/i.test(path) || !(/cdrom|passthru/i.test(type) || (type === '' && /\.iso$/i.test(path)))
      const isConnected = !isOff(settings.get(`${drive}.startconnected`))
      if (!isOn(settings.get(`${drive}.present`))) {
        if (/\.vmdk$/i.test(path))
          notes.omitted.push(`the disk ${short(fileNameIn(path))}, which is not attached (${drive})`)
      } else if (isDisk) {
        if (path === '')
          throw refused(`The disk ${drive} of this VMX file names no file. Correct it, or copy the file again.`)
        const model = settings.get(`${controllerOf(drive)}.virtualdev`)?.toLowerCase()
        const bus = kind === 'scsi' ? (SCSI_CONTROLLERS.get(model) ?? 'unknown') : kind
        disks.push({ drive, file: { name: path }, sizeBytes: 0, unitBytes: 1, bus, traits: traitsOf(settings, drive) })
      } else if (/passthru/i.test(type)) notes.omitted.push(`the SCSI device of the host (${drive})`)
      else if (/^(cdrom-image)?$/i.test(type) && /\.\w+$/.test(path)) {
        if (isConnected) cds.push({ name: fileNameIn(path) })
        else notes.omitted.push(`the disconnected CD ${short(fileNameIn(path))}`)
      }
    }
  }
  if (disks.length > LIMITS.disks.max) throw refused(`This VM has more than ${LIMITS.disks.max} disks.`)
  const bootIndex = bootIndexOf(settings, disks, notes)
  return {
    disks: bootDiskFirst(
      disks.map(({ drive: _, ...disk }) => disk),
      bootIndex,
      notes,
    ),
    cds,
  }
}
