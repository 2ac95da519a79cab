import { isDeepStrictEqual } from 'node:util'
import { attribute, type El, el, elements, find, parseXml, put, remove, text } from '../../core/lib/xml.ts'
import { CpuPriority, Resolution, Watchdog } from '../../model/hardware/hardware.schema.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { OPTION_PRESETS, OPTIONS, type Options } from '../hardware/hardware.rules.ts'
import { ioThreadsIn, setIoThreads } from './io-threads.ts'
import { setNetworkQueues } from './network-queues.ts'
import { isOwnPci, pciElement, pciOf } from './pci.ts'
import { recordedOptions, recordOptions } from './recorded-options.ts'

const LEVELS = ['x86-64-v2', 'x86-64-v3'] as const
type Level = (typeof LEVELS)[number]

/** libvirt's CPU models for baselines, with AES. The disabled features are missing in CPUs of the other vendor. */
const MODELS: Record<Level, { name: string; without: string[] }> = {
  'x86-64-v2': { name: 'Westmere', without: [] },
  'x86-64-v3': { name: 'Haswell-noTSX', without: ['pcid', 'invpcid', 'erms'] },
}
/**
 * Microcode features, which these models lack. Guests need them to protect themselves from Spectre and MDS; each is
 * enabled if the host has it.
 */
const PROTECTION = ['spec-ctrl', 'stibp', 'ssbd', 'md-clear']
/** CPU shares: on a busy host, VMs get CPU time in these proportions. */
export const SHARES: Record<Options['cpuPriority'], number> = { low: 25, normal: 100, high: 400 }
const PERIOD_US = 100_000

/** The CPU baseline model; null when the guest may use all features of its host. */
export function cpuModelElement(cpuModel: Level | 'host', ...parts: (El | null)[]): El | null {
  if (cpuModel === 'host') return null
  const { name, without } = MODELS[cpuModel]
  return el(
    'cpu',
    { mode: 'custom', match: 'exact', check: 'partial' },
    el('model', { fallback: 'forbid' }, name),
    ...parts,
    ...without.map(feature => el('feature', { policy: 'disable', name: feature })),
    ...PROTECTION.map(feature => el('feature', { policy: 'optional', name: feature })),
  )
}

export const cpuTuneElements = ({ cpuPriority, cpuLimitPercent }: Options): El[] => [
  ...(cpuPriority === 'normal' ? [] : [el('shares', {}, String(SHARES[cpuPriority]))]),
  ...(cpuLimitPercent === 100
    ? []
    : [el('period', {}, String(PERIOD_US)), el('quota', {}, String(cpuLimitPercent * (PERIOD_US / 100)))]),
]

/** The same for a running domain, as `schedinfo` takes it. */
export const cpuTuning = ({ cpuPriority, cpuLimitPercent }: Options): string[] => [
  `cpu_shares=${SHARES[cpuPriority]}`,
  `vcpu_period=${PERIOD_US}`,
  `vcpu_quota=${cpuLimitPercent === 100 ? -1 : cpuLimitPercent * (PERIOD_US / 100)}`,
]

export const watchdogElement = ({ watchdog }: Options): El => el('watchdog', { model: 'itco', action: watchdog })

/** Null when the guest decides. */
export function resolutionElement({ resolution }: Pick<Options, 'resolution'>): El | null {
  const [x, y] = resolution.split('x')
  return x === undefined || y === undefined ? null : el('resolution', { x, y })
}

export const tpmElement = (): El => el('tpm', { model: 'tpm-crb' }, el('backend', { type: 'emulator', version: '2.0' }))

/** QEMU itself talks to the clipboard agent in the guest, and exchanges text with console users. */
export const clipboardElement = (): El =>
  el(
    'channel',
    { type: 'qemu-vdagent' },
    el('source', {}, el('clipboard', { copypaste: 'yes' }), el('mouse', { mode: 'server' })),
    el('target', { type: 'virtio', name: 'com.redhat.spice.0' }),
  )

const isClipboard = (device: El) =>
  device.name === 'channel' &&
  attribute(device, 'type') === 'qemu-vdagent' &&
  attribute(find(device, 'source', 'clipboard'), 'copypaste') === 'yes'

/** The alias of a running domain's clipboard channel, if it has one. */
export const clipboardAliasOf = (xml: string): string | undefined =>
  attribute(find(elements(find(parseXml(xml), 'devices')).find(isClipboard), 'alias'), 'name')

const USB_ALIAS = 'ua-usb-'

/** A missing device does not prevent the start. */
export const usbElement = ({ vendorId, productId }: Options['usbDevices'][number]): El =>
  el(
    'hostdev',
    { mode: 'subsystem', type: 'usb', managed: 'yes' },
    el(
      'source',
      { startupPolicy: 'optional' },
      el('vendor', { id: `0x${vendorId}` }),
      el('product', { id: `0x${productId}` }),
    ),
    el('alias', { name: `${USB_ALIAS}${vendorId}-${productId}` }),
  )

const isOwnUsb = (device: El) =>
  device.name === 'hostdev' && (attribute(find(device, 'alias'), 'name') ?? '').startsWith(USB_ALIAS)

/** The options of a definition, with presets where it has none. */
export function optionsIn(root: El): Options {
  const [cpu, devices, tune] = [find(root, 'cpu'), find(root, 'devices'), find(root, 'cputune')]
  const topology = find(cpu, 'topology')
  const model = attribute(cpu, 'mode') === 'custom' ? text(find(cpu, 'model')) : undefined
  const shares = Number(text(find(tune, 'shares')) ?? SHARES.normal)
  const quota = Number(text(find(tune, 'quota')) ?? -1)
  const secure = elements(find(root, 'os', 'firmware'), 'feature').find(
    each => attribute(each, 'name') === 'secure-boot',
  )
  return {
    cpuModel: LEVELS.find(each => MODELS[each].name === model) ?? 'host',
    sockets: Number(attribute(topology, 'sockets') ?? 1),
    threads: Number(attribute(topology, 'threads') ?? 1),
    ...recordedOptions(root),
    ioThreads: Math.min(ioThreadsIn(root).length || 1, LIMITS.ioThreads),
    cpuPriority: CpuPriority.options.find(each => SHARES[each] === shares) ?? 'normal',
    cpuLimitPercent: quota <= 0 ? 100 : Math.round((quota * 100) / Number(text(find(tune, 'period')) ?? PERIOD_US)),
    watchdog: Watchdog.safeParse(attribute(find(devices, 'watchdog'), 'action')).data ?? OPTION_PRESETS.watchdog,
    resolution: resolutionOf(find(devices, 'video', 'model', 'resolution')),
    tpm: find(devices, 'tpm') !== undefined,
    secureBoot: attribute(secure, 'enabled') === 'yes',
    clipboard: elements(devices).some(isClipboard),
    usbDevices: elements(devices).filter(isOwnUsb).map(usbOf),
    pciDevices: elements(devices).filter(isOwnPci).map(pciOf),
  }
}

const resolutionOf = (element: El | undefined) =>
  Resolution.safeParse(`${attribute(element, 'x')}x${attribute(element, 'y')}`).data ?? OPTION_PRESETS.resolution

const usbOf = (device: El): Options['usbDevices'][number] => {
  const id = (name: string) => (attribute(find(device, 'source', name), 'id') ?? '').replace('0x', '')
  return { vendorId: id('vendor'), productId: id('product') }
}

/**
 * Changes the options that were chosen for the VM and differ. `patchDomain` changes the elements for CPU and firmware.
 */
export function patchOptions(root: El, devices: El, config: VmConfig, wanted: Options): void {
  const current = optionsIn(root)
  const changed = new Set(
    OPTIONS.filter(key => config[key] !== undefined && !isDeepStrictEqual(current[key], wanted[key])),
  )
  recordOptions(root, config)
  // Also when it is unchanged: an adapter may be new.
  if (config.networkQueues !== undefined) setNetworkQueues(root)
  if (changed.has('ioThreads')) setIoThreads(root, wanted.ioThreads)
  if (changed.has('cpuPriority') || changed.has('cpuLimitPercent')) {
    const tune = find(root, 'cputune') ?? el('cputune')
    remove(tune, child => ['shares', 'period', 'quota'].includes(child.name))
    tune.children.push(...cpuTuneElements(wanted))
    put(root, tune)
  }
  if (changed.has('watchdog')) put(devices, watchdogElement(wanted))
  const display = find(devices, 'video', 'model')
  if (changed.has('resolution') && display !== undefined) {
    remove(display, child => child.name === 'resolution')
    const wantedResolution = resolutionElement(wanted)
    if (wantedResolution !== null) display.children.push(wantedResolution)
  }
  if (changed.has('tpm')) {
    remove(devices, child => child.name === 'tpm')
    if (wanted.tpm) devices.children.push(tpmElement())
  }
  if (changed.has('clipboard')) {
    remove(devices, isClipboard)
    if (wanted.clipboard) devices.children.push(clipboardElement())
  }
  if (changed.has('usbDevices')) {
    remove(devices, isOwnUsb)
    devices.children.push(...wanted.usbDevices.map(usbElement))
  }
  if (changed.has('pciDevices')) {
    remove(devices, isOwnPci)
    devices.children.push(...wanted.pciDevices.map(pciElement))
  }
}
