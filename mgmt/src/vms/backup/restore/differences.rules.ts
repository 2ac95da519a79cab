import { formatSize } from '../../../core/lib/size.ts'
import type { VmDisk, VmNic } from '../../../model/vms/device-config.schema.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { busOf, modelOf } from '../../devices/devices.rules.ts'
import { OPTION_NAMES, withPresets } from '../../hardware/hardware.rules.ts'

/** Says how two configs of a VM differ. It compares every field, so a new one is named without being listed here. */

/** The names of the resources that the configs refer to, by id. A disk has the name of its volume. */
export type Names = ReadonlyMap<string, string>
type Fields = Readonly<Record<string, unknown>>

const LABELS: Readonly<Record<string, string>> = {
  ...OPTION_NAMES,
  cpus: 'CPUs',
  maxCpus: 'maximum CPUs',
  memoryMiB: 'memory',
  maxMemoryMiB: 'maximum memory',
  minMemoryMiB: 'reserved memory',
  guestType: 'guest OS',
  cdromImageId: 'CD',
  driversImageId: 'second CD',
  protected: 'protection against deletion',
  biosUuid: 'BIOS UUID',
  mac: 'MAC address',
  iops: 'IOPS',
}
/** They contain passwords and user data. */
const SECRET = { cloudInit: 'cloud-init settings', customisation: 'guest customisation' } as const

/** They only tell the guest whether it has applied the others. */
const HISTORY = ['readdressedAt', 'instanceOf']

/** Whatever the order of its fields. */
const contentOf = (settings: object = {}) =>
  JSON.stringify(
    Object.entries(settings)
      .filter(([key]) => !HISTORY.includes(key))
      .sort(([a], [b]) => a.localeCompare(b)),
  )

const labelOf = (key: string) =>
  LABELS[key] ?? key.replace(/Id$/, '').replace(/[A-Z]/g, letter => ` ${letter.toLowerCase()}`)

function textOf(key: string, value: unknown, names: Names): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (typeof value === 'number') return key.endsWith('MiB') ? formatSize(value * 2 ** 20) : String(value)
  if (typeof value === 'string') return (key.endsWith('Id') && names.get(value)) || value || 'none'
  const parts = Object.entries(value ?? {}).map(([name, each]) =>
    Array.isArray(value) ? textOf(key, each, names) : `${labelOf(name)} ${textOf(name, each, names)}`,
  )
  return parts.join(', ') || 'none'
}

function changesOf(before: Fields, after: Fields, names: Names, subject = ''): string[] {
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap(key => {
    const isFlag = typeof (before[key] ?? after[key]) === 'boolean'
    const [from, to] = [before, after].map(fields => textOf(key, fields[key] ?? (isFlag ? false : undefined), names))
    const label = `${subject}${labelOf(key)}`
    // Sizes are rounded.
    const isSame = from === to && (typeof before[key] !== 'number' || before[key] === after[key])
    return isSame ? [] : `${label.charAt(0).toUpperCase()}${label.slice(1)}: ${from} becomes ${to}`
  })
}

/** The generation ID is always new, and ceilings are not shown to anybody. */
function settingsOf(config: VmConfig): Fields {
  const { disks, nics, cloudInit, customisation, generationId, cpuLimitCeiling, ...others } = config
  const { restartElsewhere = true, syncClock = true } = config
  return { ...others, ...withPresets(config), restartElsewhere, syncClock }
}

function diskSettings(disk: VmDisk): Fields {
  const { id, volumeId, controller, attached, limits, ...others } = disk
  const { ceiling, ...shown } = limits ?? {}
  return { ...others, bus: busOf(disk), limits: shown }
}

function nicSettings(nic: VmNic): Fields {
  const { id, emulates, connected = true, ...others } = nic
  return { ...others, model: modelOf(nic), connected }
}

interface Devices<D> {
  titleOf(device: D): string
  settingsOf(device: D): Fields
  removed: string
}

function deviceChanges<D extends { id: string }>(before: D[], after: D[], names: Names, devices: Devices<D>) {
  const among = (all: D[]) => (device: D) => all.some(({ id }) => id === device.id)
  const orderOf = (all: D[], others: D[]) => String(all.filter(among(others)).map(({ id }) => id))
  const changes = before.flatMap(device => {
    const next = after.find(({ id }) => id === device.id)
    if (next === undefined) return `${devices.titleOf(device)} ${devices.removed}`
    return changesOf(devices.settingsOf(device), devices.settingsOf(next), names, `${devices.titleOf(device)}, `)
  })
  const added = after.filter(device => !among(before)(device)).map(device => `${devices.titleOf(device)} is added`)
  const [moved] = orderOf(before, after) === orderOf(after, before) ? [] : after.filter(among(before))
  return [...changes, ...added, ...(moved ? [`The order changes: ${devices.titleOf(moved)} comes first`] : [])]
}

/** Lines for a preview and a log. Devices are matched by id. `withoutDisk` says what happens to a disk that `after` lacks. */
export function differencesOf(before: VmConfig, after: VmConfig, names: Names, withoutDisk: string): string[] {
  const secrets = (['cloudInit', 'customisation'] as const).filter(
    key => contentOf(before[key]) !== contentOf(after[key]),
  )
  return [
    ...changesOf(settingsOf(before), settingsOf(after), names),
    ...secrets.map(key => `The VM gets ${after[key] ? 'other' : 'no'} ${SECRET[key]}`),
    ...deviceChanges(before.disks, after.disks, names, {
      titleOf: ({ id }) => `Disk ${names.get(id) ?? id}`,
      settingsOf: diskSettings,
      removed: withoutDisk,
    }),
    ...deviceChanges(before.nics, after.nics, names, {
      titleOf: ({ name, mac }) => `Network adapter ${name ?? mac}`,
      settingsOf: nicSettings,
      removed: 'is removed',
    }),
  ]
}
