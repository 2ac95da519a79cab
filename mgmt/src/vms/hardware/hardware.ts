import { isDeepStrictEqual } from 'node:util'
import { Id } from '../../core/api/common.schema.ts'
import type { PendingChange } from '../../model/vms/pending.schema.ts'
import { BUSES, NIC_MODELS } from '../devices/devices.rules.ts'
import type { Boot, Hardware } from '../domain-xml/spec.ts'
import { GUESTS } from './guest-os.rules.ts'
import { OPTION_NAMES, OPTIONS, type Options, withPresets } from './hardware.rules.ts'

type Setting = Exclude<
  keyof Hardware,
  'disks' | 'nics' | 'cdromPath' | 'bootOrder' | 'options' | 'cpuFeatures' | 'partition' | 'hasAddedMemory'
>

const mib = (value: number) => `${value} MiB`
const onOff = (value: boolean) => (value ? 'on' : 'off')

/** Settings in words. The compiler checks that none is missing. */
const SETTINGS: { [K in Setting]: { name: string; show(value: Hardware[K]): string } } = {
  guestType: { name: 'guest type', show: value => GUESTS[value].label },
  cpus: { name: 'CPUs', show: String },
  memoryMiB: { name: 'memory', show: mib },
  maxCpus: { name: 'maximum of CPUs', show: String },
  maxMemoryMiB: { name: 'maximum of memory', show: mib },
  firmware: { name: 'firmware', show: value => value.toUpperCase() },
  hardwareVirtualisation: { name: 'hardware virtualisation', show: onOff },
  hasSeed: { name: 'CD for cloud-init', show: onOff },
  driversPath: { name: 'CD with drivers', show: value => (value === null ? 'none' : 'inserted') },
}

const settings = Object.keys(SETTINGS) as Setting[]

function showOption(value: Options[keyof Options]): string {
  if (typeof value === 'boolean') return onOff(value)
  if (!Array.isArray(value)) return String(value) || 'none'
  const names = value.map(each => (typeof each === 'string' ? each : `${each.vendorId}:${each.productId}`))
  return names.join(', ') || 'none'
}

function optionChanges(keys: readonly (keyof Options)[], now: Hardware, next: Hardware): PendingChange[] {
  const [before, after] = [withPresets(now.options), withPresets(next.options)]
  return keys
    .filter(key => !isDeepStrictEqual(before[key], after[key]))
    .map(key => ({ name: OPTION_NAMES[key], now: showOption(before[key]), next: showOption(after[key]) }))
}

function change<K extends Setting>(key: K, now: Hardware, next: Hardware): PendingChange[] {
  if (isDeepStrictEqual(now[key], next[key])) return []
  const { name, show } = SETTINGS[key]
  return [{ name, now: show(now[key]), next: show(next[key]) }]
}

const poolChange = ({ partition: now }: Hardware, { partition: next }: Hardware): PendingChange[] =>
  now === next
    ? []
    : [{ name: 'resource pool', now: now ? 'the previous one' : 'none', next: next ? 'the new one' : 'none' }]

const BOOT_NAMES: Record<Boot, string> = { disk: 'disk', cdrom: 'CD/DVD', network: 'network' }

/** A type of device that only one side has is left out: its devices are pending themselves. */
function bootOrderChange(live: Hardware, defined: Hardware): PendingChange[] {
  const bothHave = (type: Boot) =>
    type === 'cdrom' || [live, defined].every(({ disks, nics }) => (type === 'disk' ? disks : nics).length > 0)
  const show = ({ bootOrder }: Hardware) =>
    bootOrder.flatMap(type => (bothHave(type) ? BOOT_NAMES[type] : [])).join(', ') || 'none'
  const [now, next] = [show(live), show(defined)]
  return now === next ? [] : [{ name: 'boot order', now, next }]
}

/** Devices by the properties that distinguish them: neither their order nor their ids matter to a guest. */
function deviceChanges<T extends { id: string }>(
  now: readonly T[],
  next: readonly T[],
  nameOf: (device: T) => string,
  kindOf: (device: T) => string,
): PendingChange[] {
  const [current, wanted] = [now, next].map(list => new Map(list.map(each => [nameOf(each), { ...each, id: '' }])))
  return [...new Set([...(current?.keys() ?? []), ...(wanted?.keys() ?? [])])].flatMap(name => {
    const [before, after] = [current?.get(name), wanted?.get(name)]
    if (isDeepStrictEqual(before, after)) return []
    if (after === undefined) return [{ name, now: 'in use by the guest', next: 'removed' }]
    if (before !== undefined && kindOf(before) !== kindOf(after))
      return [{ name, now: kindOf(before), next: kindOf(after) }]
    return [{ name, now: before === undefined ? 'missing' : 'old settings', next: before ? 'new settings' : 'added' }]
  })
}

/**
 * Where a running guest differs from what the next start gives it. The medium in the drive changes live. libvirt
 * assigns an alias to a device of another tool in the running guest only, so devices are compared by path and MAC address.
 */
export const pendingChanges = (live: Hardware, defined: Hardware): PendingChange[] => [
  // A new maximum needs no mention when the value exceeds the old one.
  ...settings
    .filter(key => key !== 'maxCpus' || defined.cpus <= live.maxCpus)
    .filter(key => key !== 'maxMemoryMiB' || defined.memoryMiB <= live.maxMemoryMiB)
    .flatMap(key => change(key, live, defined)),
  ...optionChanges(OPTIONS, live, defined),
  ...poolChange(live, defined),
  ...bootOrderChange(live, defined),
  ...deviceChanges(
    live.disks,
    defined.disks,
    disk => `disk ${disk.path.replace(/.*\//, '')}`,
    disk => BUSES[disk.bus].label,
  ),
  ...deviceChanges(
    live.nics,
    defined.nics,
    nic => `network adapter ${nic.mac}`,
    nic => NIC_MODELS[nic.model].label,
  ),
]

/** Whether a start would change the devices: it adds missing ones and removes ours; those of other tools stay. */
function differ<T extends { id: string }>(wanted: readonly T[], found: readonly T[], keyOf: (device: T) => string) {
  const [wantedKeys, foundKeys] = [new Set(wanted.map(keyOf)), new Set(found.map(keyOf))]
  const isOurs = ({ id }: T) => Id.safeParse(id).success
  return (
    [...wantedKeys].some(key => !foundKeys.has(key)) ||
    found.some(device => isOurs(device) && !wantedKeys.has(keyOf(device)))
  )
}

/**
 * In words, where a definition differs from the config it was created from ("memory is 512 MiB instead of 2048 MiB"),
 * or undefined when a start of the VM would apply the config.
 */
export function describeDrift(wanted: Hardware, found: Hardware): string | undefined {
  // Devices of other tools stay where nothing else was chosen.
  const compared = settings
    .filter(key => key !== 'hasSeed' || wanted.hasSeed)
    .filter(key => key !== 'maxMemoryMiB' || wanted.maxMemoryMiB > wanted.memoryMiB)
  const chosen = OPTIONS.filter(key => wanted.options[key] !== undefined)
  const parts = [...compared.flatMap(key => change(key, found, wanted)), ...optionChanges(chosen, found, wanted)].map(
    ({ name, now, next }) => `${name} ${name === 'CPUs' ? 'are' : 'is'} ${now} instead of ${next}`,
  )
  if (differ(wanted.disks, found.disks, disk => disk.path)) parts.push('disks differ')
  if (
    differ(wanted.nics, found.nics, nic =>
      [nic.mac, nic.bridge, nic.vlan, nic.connected, nic.isFiltered, nic.mtu].join(' '),
    )
  ) {
    parts.push('network adapters differ')
  }
  return parts.length === 0 ? undefined : parts.join(', ')
}
