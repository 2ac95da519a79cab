import type { Level } from '../../core/level/level.ts'
import { RAW_FORMAT_NAMES, rawFormatOf } from '../cloud-init/raw-user-data.rules.ts'
import { storedSshKeys } from '../cloud-init/ssh-key.rules.ts'
import { BUSES, NIC_MODELS, storedBus, storedModel } from '../devices/devices.rules.ts'
import type { DiskBus, Identity, NicModel } from '../devices/devices.schema.ts'
import { chosenOptions, OPTION_NAMES } from '../hardware/hardware.rules.ts'
import type { HardwareOptions } from '../hardware/hardware.schema.ts'
import type { VmContext } from '../vm.context.ts'

/** The settings that a request gives a VM. */
export interface VmSettings extends Identity, HardwareOptions {
  minMemoryMiB?: number | null | undefined
  disks?: readonly { bus?: DiskBus | undefined }[]
  nics?: readonly {
    model?: NicModel | undefined
    addresses?: readonly string[] | undefined
    fixedAddress?: string | undefined
  }[]
  cloudInit?:
    | { sshKeys?: readonly string[] | undefined; userData?: string | undefined; rawUserData?: boolean | undefined }
    | undefined
}

/** Versions of level 1 take all user data but scripts for plain cloud-config, and rewrite it as such. */
const OTHER_USER_DATA =
  /^(## *template:|#(include|include-once|cloud-boothook|cloud-config-archive|part-handler)\s|(content-type|mime-version):)/i

const OPTIONS_OF_LEVEL_2 = [
  'numa',
  'pinnedCpus',
  'hugePages',
  'nestedVirtualisation',
  'networkQueues',
  'ioThreads',
] as const

/** The first of these settings that a version of level 1 would drop or misread, as the subject of a sentence. */
function ofLevel2(settings: VmSettings): string | undefined {
  const { disks = [], nics = [], biosUuid, serialNumber, cloudInit = {} } = settings
  const chosen = chosenOptions(settings)
  const option = OPTIONS_OF_LEVEL_2.find(key => key in chosen)
  if (option !== undefined) return `Setting ${OPTION_NAMES[option]}`
  if (chosen.cpuModel === 'cluster') return 'The CPU model Cluster baseline'
  for (const { bus } of disks) if (bus && storedBus(bus).controller) return `The disk bus ${BUSES[bus].label}`
  for (const { model } of nics)
    if (model && storedModel(model).emulates) return `The adapter model ${NIC_MODELS[model].label}`
  if (nics.some(({ addresses = [] }) => addresses.length > 0)) return 'Declaring the addresses of a network adapter'
  if (nics.some(({ fixedAddress }) => fixedAddress)) return 'A fixed address in an overlay network'
  if (biosUuid !== undefined) return 'A custom BIOS UUID'
  if (serialNumber !== undefined) return 'A custom serial number'
  if (storedSshKeys(cloudInit.sshKeys ?? []).sshKeysWithOptions) return 'An SSH key with options'
  return OTHER_USER_DATA.test(cloudInit.userData ?? '') ? 'User data other than cloud-config or a script' : undefined
}

/** Throws `illegal_state` for settings that the feature level does not allow yet. */
export function requireLevelFor(level: Level, settings: VmSettings): void {
  if (settings.minMemoryMiB) level.require(4, 'Setting the minimum memory')
  if (settings.nics?.some(({ addresses }) => addresses?.some(each => each.includes('/'))))
    level.require(3, 'Declaring a subnet for a network adapter')
  const format = rawFormatOf(settings.cloudInit)
  if (format !== undefined) level.require(3, RAW_FORMAT_NAMES[format])
  const what = ofLevel2(settings)
  if (what !== undefined) level.require(2, what)
}

/** A context whose validations do not record the feature level as used, because a preview stores nothing. */
export function forPreview<Context extends Pick<VmContext, 'core'>>(context: Context): Context {
  const { core } = context
  return { ...context, core: { ...core, level: { ...core.level, require: core.level.check } } }
}
