import { type El, el } from '../../core/lib/xml.ts'
import type { ClusterCpu } from '../../model/hardware/cluster-cpu.rules.ts'
import { GUESTS } from '../hardware/guest-os.rules.ts'
import { withPresets } from '../hardware/hardware.rules.ts'
import { cpuModelElement } from './options.ts'
import { files, type Hardware, METADATA_NAMESPACE } from './spec.ts'

export const domainType = (hardware: Hardware): 'kvm' | 'qemu' => (hardware.hardwareVirtualisation ? 'kvm' : 'qemu')

/** libvirt selects the firmware from the installed ones. `machine` keeps the version that the VM was created with. */
export function osElement(vmId: string, hardware: Hardware, machine = 'q35'): El {
  const type = el('type', { arch: 'x86_64', machine }, 'hvm')
  if (hardware.firmware === 'bios') return el('os', {}, type)
  const secure = hardware.options.secureBoot ? 'yes' : 'no'
  return el(
    'os',
    { firmware: 'efi' },
    type,
    el(
      'firmware',
      {},
      el('feature', { enabled: secure, name: 'enrolled-keys' }),
      el('feature', { enabled: secure, name: 'secure-boot' }),
    ),
    el('nvram', {}, files.uefiVariables(vmId)),
  )
}

/** Marks a definition as ours, with the guest type that its clock and features were selected for. */
export const metadataElement = ({ guestType }: Hardware): El =>
  el('lqx:vm', { 'xmlns:lqx': METADATA_NAMESPACE, format: 1, guest: guestType })

const isEnlightened = (hardware: Hardware) =>
  GUESTS[hardware.guestType].enlightenments && hardware.hardwareVirtualisation

export const clockElement = (hardware: Hardware): El =>
  el(
    'clock',
    { offset: GUESTS[hardware.guestType].clock },
    el('timer', { name: 'rtc', tickpolicy: 'catchup' }),
    el('timer', { name: 'pit', tickpolicy: 'delay' }),
    el('timer', { name: 'hpet', present: 'no' }),
    isEnlightened(hardware) ? el('timer', { name: 'hypervclock', present: 'yes' }) : null,
  )

/** Hyper-V enlightenments that KVM supports on every CPU. */
const ENLIGHTENMENTS = ['relaxed', 'vapic', 'vpindex', 'runtime', 'synic', 'stimer', 'frequencies', 'reset']

export function enlightenmentsElement(hardware: Hardware): El | null {
  if (!isEnlightened(hardware)) return null
  const on = ENLIGHTENMENTS.map(name => el(name, { state: 'on' }))
  return el('hyperv', { mode: 'custom' }, ...on, el('spinlocks', { state: 'on', retries: 8191 }))
}

/** Unless others are chosen, all CPUs are cores of one socket, because desktop systems are licensed by socket. */
export function topologyElement({ maxCpus, options }: Hardware): El {
  const { sockets, threads } = withPresets(options)
  return el('topology', { sockets, dies: 1, cores: maxCpus / sockets / threads, threads })
}

/** All features are listed, so that those of the running VM can be compared with a host's. This host has them. */
const clusterCpuElement = ({ model, features, disabled }: ClusterCpu, topology: El): El =>
  el(
    'cpu',
    { mode: 'custom', match: 'exact', check: 'none' },
    el('model', { fallback: 'forbid' }, model),
    topology,
    ...features.map(name => el('feature', { policy: 'require', name })),
    ...disabled.map(name => el('feature', { policy: 'disable', name })),
  )

export function cpuElement(hardware: Hardware, clusterCpu?: ClusterCpu | null): El {
  const topology = topologyElement(hardware)
  const { cpuModel } = withPresets(hardware.options)
  if (cpuModel === 'cluster' && clusterCpu) return clusterCpuElement(clusterCpu, topology)
  // Until a start determines the cluster baseline. Emulated CPUs are the same on all hosts.
  const placeholder = hardware.hardwareVirtualisation ? 'x86-64-v2' : 'host'
  const baseline = cpuModelElement(cpuModel === 'cluster' ? placeholder : cpuModel, topology)
  if (baseline !== null) return baseline
  return hardware.hardwareVirtualisation
    ? el('cpu', { mode: 'host-passthrough', check: 'none', migratable: 'on' }, topology)
    : el('cpu', { mode: 'maximum', check: 'none' }, topology)
}

export const memoryElements = (hardware: Hardware): El[] => [
  el('memory', { unit: 'MiB' }, String(hardware.memoryMiB)),
  el('currentMemory', { unit: 'MiB' }, String(hardware.memoryMiB)),
]

export const cpuCountElement = ({ cpus, maxCpus }: Hardware): El =>
  el('vcpu', { placement: 'static', current: cpus < maxCpus ? cpus : null }, String(maxCpus))
