import { ApiError } from '../../core/api/errors.ts'
import type { StoredCustomisation } from '../../model/guest/customisation.schema.ts'
import { storedSshKeys } from '../../model/guest/ssh-key.rules.ts'
import type { VmClone, VmConfig } from '../../model/vms/vm.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** What the guest agent has to set in one clone. */
export type Customise = (hostName: string, nics: VmConfig['nics']) => StoredCustomisation

/** A host name of `hostNameOfClone` without its domain: the guest keeps the domain of the source VM. */
const shortName = (hostName: string): string => hostName.replace(/\..*/, '')

/** Undefined when the clones keep the identity of the source VM, or get one from cloud-init. */
export async function customisationOfClones(
  { driver, hasAgent }: Pick<VmContext, 'driver' | 'hasAgent'>,
  original: StoredVm,
  { cloudInit, guestType, customisation: former, nics }: VmConfig,
  { access: wanted, customise }: VmClone,
): Promise<Customise | undefined> {
  if (cloudInit !== undefined) return undefined
  const refuse = (field: string, message: string) => new ApiError('invalid_request', message, { details: { field } })
  const isLinux = guestType === 'linux'
  // The source VM may itself be a clone that has not been customised yet.
  const isPossible = isLinux && (former !== undefined || hasAgent(original.id))
  if (!(customise ?? (wanted !== undefined || isPossible))) {
    if (wanted === undefined) return undefined
    throw refuse('access', 'A clone keeps the users of its source VM, unless it gets a new identity.')
  }
  if (!isLinux)
    throw refuse('customise', 'Only Linux guests can be given a new identity and users through the guest agent.')
  let access = former?.access
  if (wanted !== undefined) {
    const { user, password, sshKeys = [] } = wanted
    if (user === undefined) throw refuse('access', 'Enter the user that the password and the SSH keys are for.')
    const passwordHash = typeof password === 'string' ? await driver.hashPassword(password) : null
    access = { user, passwordHash, ...storedSshKeys(sshKeys) }
  }
  /** The address that the settings on the disk may contain. */
  const onDisk = (mac: string) => (former?.applied ? undefined : former?.macs.find(({ to }) => to === mac)?.from) ?? mac
  return (hostName, own) => ({
    hostName: shortName(hostName),
    macs: nics.flatMap(({ mac }, index) => (own[index] ? [{ from: onDisk(mac), to: own[index].mac }] : [])),
    ...(access && { access }),
  })
}
