import { ApiError } from '../../core/api/errors.ts'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { StorageNotReady } from '../../storage/not-ready.rules.ts'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { type DomainStats, numberOf } from '../../system/libvirt/virsh-output.ts'
import { POWER_CHANGED } from '../vm.rules.ts'

/** virDomainState of libvirt's API. */
const STATES: Record<number, PowerState> = {
  1: 'running',
  2: 'running',
  3: 'paused',
  4: 'shutting-down',
  5: 'off',
  6: 'crashed',
  7: 'paused',
}
const SHUT_OFF = 5
const SHUT_OFF_CRASHED = 3
const PAUSED = 3
const PAUSED_UNKNOWN = 0
const PAUSED_IO_ERROR = 5
const PAUSED_WATCHDOG = 6

/** The power state in `domstats --state`. A QEMU that died, or a guest that panicked, leaves "crashed". */
export function powerOf(stats: DomainStats): PowerState {
  const state = numberOf(stats, 'state.state') ?? 0
  if (state === SHUT_OFF && numberOf(stats, 'state.reason') === SHUT_OFF_CRASHED) return 'crashed'
  return STATES[state] ?? 'unknown'
}

export const hasIoError = (stats: DomainStats): boolean =>
  numberOf(stats, 'state.state') === PAUSED && numberOf(stats, 'state.reason') === PAUSED_IO_ERROR

export const isPausedWithoutReason = (stats: DomainStats): boolean =>
  numberOf(stats, 'state.state') === PAUSED && numberOf(stats, 'state.reason') === PAUSED_UNKNOWN

/** By the output of `domblkerror`, which has a line such as `vda: no space` for each disk with an error. */
export const ioErrorOf = (diskErrors: string): 'space' | 'storage' =>
  /: no space/.test(diskErrors) && !/: unspecified error/.test(diskErrors) ? 'space' : 'storage'

/** The problem that `domstats --state` reports. `watchdog` is the action of the VM's watchdog. */
export function problemOf(
  stats: DomainStats,
  watchdog?: string,
  pausedFor: 'space' | 'storage' = 'space',
): string | null {
  const [state, reason] = [numberOf(stats, 'state.state'), numberOf(stats, 'state.reason')]
  if (hasIoError(stats)) {
    if (pausedFor === 'storage')
      return 'Paused by an I/O error: the storage of one of its disks is not responding. No writes are lost, and it resumes automatically when the storage is available.'
    return 'Paused for lack of space: the pool of one of its disks is full. It resumes automatically when space is available.'
  }
  if (state === PAUSED && reason === PAUSED_WATCHDOG)
    return 'Paused by its watchdog: the guest stopped responding. Resume the VM, and reset it if it still does not respond.'
  // A crash of QEMU looks the same.
  if (powerOf(stats) === 'crashed' && watchdog === 'poweroff')
    return 'It was powered off by its watchdog because the guest stopped responding, or it stopped unexpectedly. Check its serial console output, then start it again.'
  if (powerOf(stats) === 'crashed')
    return 'It stopped unexpectedly. Check its serial console output, then start it again.'
  return null
}

const EXPLAINED: [RegExp, ConstructorParameters<typeof ApiError>[0], string][] = [
  [
    /KVM is not available|domaintype=kvm|could not find capabilities.*kvm|Could not access KVM/i,
    'illegal_state',
    'Hardware virtualisation is not available on this host. Enable it in the host firmware, or disable it for this VM.',
  ],
  [
    /CPU is incompatible with host CPU/i,
    'illegal_state',
    'The host CPU lacks features of the selected CPU model. Choose an older model.',
  ],
  [
    /Multiple USB devices for|USB device .* is in use/i,
    'in_use',
    'The USB device is in use by another VM, or the host has two identical devices.',
  ],
  [
    /group \d+ is not viable/i,
    'in_use',
    'The host uses another device of the same IOMMU group. Pass all devices of the group through to the VM.',
  ],
  [/PCI device .* is in use/i, 'in_use', 'One of its PCI devices is in use by another VM.'],
  [
    /unable to map backing store for guest RAM/i,
    'illegal_state',
    'The host cannot reserve enough huge pages. Stop other VMs, or disable huge pages for this one.',
  ],
  [
    /Cannot allocate memory|cannot set up guest memory/i,
    'illegal_state',
    'The host does not have enough free memory. Stop other VMs, or reduce the memory of this one.',
  ],
  [/No space left on device/i, 'no_space', 'The storage of the host is full. Free up space first.'],
  [/is already (running|active)|domain is not running|is not active/i, 'illegal_state', POWER_CHANGED],
  [
    /already exists with uuid/i,
    'name_taken',
    'The hypervisor has an unmanaged VM with this name. Choose another name, or remove that VM.',
  ],
  [
    /does not exist|No such device|Cannot get interface MTU/i,
    'illegal_state',
    'A network or file that the VM needs is missing on the host.',
  ],
  [
    /unable to find any.*firmware|Unable to find .*firmware/i,
    'illegal_state',
    'The host does not have this type of firmware. Choose the other type.',
  ],
  [
    /cannot be hotplugged|is not hotpluggable|No more available PCI slots/i,
    'illegal_state',
    'This cannot be added while the VM is running. Shut it down first.',
  ],
]

/** QEMU reports these only as text. */
const NOT_READY: typeof EXPLAINED = [
  [/Failed to get (shared )?["']?[\w ]+["']? lock/i, 'in_use', 'One of its disks is in use by another program.'],
  [
    /Failed to (un)?lock byte|(Could not (re)?open|Cannot access (storage|backing) file) .*: (Resource temporarily unavailable|Stale file handle|Connection timed out)/i,
    'unavailable',
    'The storage of one of its disks is not ready. Try again in a moment.',
  ],
]

const REFUSED = /unable to execute QEMU agent command '[^']*': (.*)/s

/** Why a guest agent did not carry out a command: its own message, or that there is none. */
export function agentError(error: unknown): unknown {
  if (!(error instanceof VirshError) || error.disconnected) return asApiError(error)
  const [, refusal] = REFUSED.exec(error.reason) ?? []
  const message =
    refusal === undefined
      ? 'The guest agent is not responding. Install and start qemu-guest-agent in the guest.'
      : `The guest reported an error: ${refusal.replace(/[\p{Cc}\p{Cf}]/gu, ' ').slice(0, 300)}`
  return new ApiError('illegal_state', message, { cause: error })
}

/** What the user can do about an error of libvirt, if anything: its own message is kept in the cause and at the end. */
export function asApiError(error: unknown): unknown {
  if (!(error instanceof VirshError)) return error
  if (error.disconnected) {
    return new ApiError('unavailable', 'The virtualisation service of the host is not responding. Try again.', {
      cause: error,
    })
  }
  const known = [...NOT_READY, ...EXPLAINED].find(([pattern]) => pattern.test(error.reason))
  if (known !== undefined) {
    const [, code, message] = known
    const Kind = NOT_READY.includes(known) ? StorageNotReady : ApiError
    return new Kind(code, message, { cause: error })
  }
  return new ApiError('unavailable', `The hypervisor reported an error: ${error.reason}`, { cause: error })
}
