/** A virsh command failed or did not respond. */
export class VirshError extends Error {
  readonly command: string
  /** libvirt's message, without `error: ` before each line. */
  readonly reason: string
  /** True when the outcome is not known: no response, or the connection to libvirt was lost. */
  readonly disconnected: boolean

  constructor(command: string, reason: string, disconnected = false, cause?: unknown) {
    super(`virsh ${command}: ${reason}`, cause === undefined ? undefined : { cause })
    this.name = 'VirshError'
    this.command = command
    this.reason = reason
    this.disconnected = disconnected
  }

  /** The same error for `command`. */
  of(command: string): VirshError {
    return new VirshError(command, this.reason, this.disconnected, this.cause)
  }
}

/** Printed after a restart of libvirtd: virsh reconnects before the next command, which may succeed. */
const NOTICE = /^(error: )?(Disconnected from .* due to .*|Reconnected to the hypervisor)$/
const LOST =
  /[Ff]ailed to (re)?connect to the hypervisor|client socket is closed|End of file while reading|Cannot (write|recv) data:|keepalive/

/** The error that virsh reported on standard error, if any. */
export function failureIn(stderr: string): VirshError | undefined {
  const lines = stderr.split('\n').map(line => line.trim())
  const message = lines.filter(line => line !== '' && !NOTICE.test(line))
  if (!message.some(line => line.startsWith('error: '))) return undefined
  const reason = message.map(line => line.replace(/^error: /, '')).join(' ')
  return new VirshError(
    'command',
    reason,
    LOST.test(reason) || message.length < lines.filter(line => line !== '').length,
  )
}

/**
 * True when a domain was not found. That is not certain: virsh reports the same when libvirtd stopped during the
 * lookup. `Virsh.unlessGone` makes sure.
 */
export const isNotFound = (error: unknown): boolean =>
  error instanceof VirshError && /failed to get domain|Domain not found|no domain with matching/.test(error.reason)

/** True when a command in a session was no longer waited for. libvirt may still carry it out. */
export const isTimedOut = (error: unknown): boolean =>
  error instanceof VirshError && error.reason.startsWith('no response within')

/** True when libvirt has killed QEMU, but no longer waits for it to end. */
export const isStillEnding = (error: unknown): boolean =>
  error instanceof VirshError && /Failed to terminate process/.test(error.reason)

/** True when libvirt refuses because the domain is not running (or not any more). */
export const isNotRunning = (error: unknown): boolean =>
  error instanceof VirshError && /domain is not running|is not active/.test(error.reason)

/** True when another operation on the domain took longer than libvirt waits for it. */
export const isBusy = (error: unknown): boolean =>
  error instanceof VirshError && /cannot acquire state change lock/.test(error.reason)

/** True when the guest has been asked to release the device, but has not done so yet. */
export const isLeaving = (error: unknown): boolean =>
  error instanceof VirshError && /is already in the process of unplug/.test(error.reason)

/** True when libvirt refuses because the domain is already running. */
export const isRunning = (error: unknown): boolean =>
  error instanceof VirshError && /is already (running|active)/.test(error.reason)

/** True when the guest closed the tray of its CD-ROM drive while libvirt was changing the medium. */
export const isTrayClosed = (error: unknown): boolean =>
  error instanceof VirshError && /Tray of (the device|device '[^']*') is not open/.test(error.reason)
