import { short } from '../../vms/import/source.rules.ts'
import { SourceError, type SourceFailure } from '../sources/source.errors.ts'
import type { DataObject } from './data-object.ts'

export const FREE_LICENCE = 'The free licence of ESXi allows no changes and no exports through the API.'

const MEANINGS: readonly [kinds: RegExp, reason: SourceFailure, message: string][] = [
  [/^(InvalidLogin|PasswordExpired)$/, 'login', 'VMware has rejected the user name or the password.'],
  [/^NotAuthenticated$/, 'unavailable', 'The session in VMware has ended.'],
  [/^NoPermission$/, 'privilege', 'The user lacks a privilege in VMware.'],
  [/^(RestrictedVersion|LicenseRestricted)$/, 'licence', FREE_LICENCE],
  [/^(ManagedObjectNotFound|FileNotFound|NotFound)$/, 'missing', 'The object no longer exists in VMware.'],
  [/^ToolsUnavailable$/, 'no-tools', 'VMware Tools are not running in the guest.'],
  [
    /^(TaskInProgress|ConcurrentAccess|FileLocked|InvalidState|InvalidPowerState|MethodDisabled)$/,
    'busy',
    'VMware cannot do this in the current state of the VM.',
  ],
  [
    /^(HostCommunication|HostNotConnected|HostNotReachable|Timedout)$/,
    'unavailable',
    'The ESXi host is not responding.',
  ],
]

/** A `MethodFault`, with the server's own words. */
export class Fault extends SourceError {
  /** Its class, such as `InvalidPowerState`. */
  readonly kind: string

  constructor(fault: DataObject, text: string) {
    const kind = fault.type || fault.name.replace(/Fault$/, '')
    const [, reason = 'refused', meaning = 'VMware has refused the request.'] =
      MEANINGS.find(([kinds]) => kinds.test(kind)) ?? []
    const privileges = new Set([...fault.texts('privilegeId'), ...fault.texts('missingPrivileges.privilegeIds')])
    const advice =
      reason === 'privilege' && privileges.size > 0 ? ` Add ${[...privileges].join(', ')} to its role.` : ''
    const quoted = [...new Set([text || kind, ...fault.texts('faultMessage.message')])].join(' ').trim()
    super(reason, `${meaning}${short(advice, 300)} The server says: "${short(quoted, 500)}"`)
    this.kind = kind
  }
}

/** From a `LocalizedMethodFault`, as tasks, leases and missing properties have it. */
export const localizedFault = (error: DataObject): Fault =>
  new Fault(error.get('fault'), error.text('localizedMessage'))

export const isFault = (error: unknown, ...kinds: string[]): error is Fault =>
  error instanceof Fault && kinds.includes(error.kind)
