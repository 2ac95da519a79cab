import { isDeepStrictEqual } from 'node:util'
import type { VmDriver } from '../vm.driver.ts'
import { hostNameFrom } from './cloud-init.rules.ts'
import type { CloudInit, CloudInitInput, GuestAccess, StoredCloudInit } from './cloud-init.schema.ts'
import { withNetworks } from './networks.rules.ts'
import { sshKeysOf, storedSshKeys } from './ssh-key.rules.ts'

/**
 * The stored form of a request; `present` is what the VM had. Its password, custom YAML and the networks of further
 * adapters are kept when the request has none.
 */
export async function storedCloudInit(
  driver: Pick<VmDriver, 'hashPassword'>,
  wanted: CloudInitInput,
  vm: { name: string; isNew: boolean },
  present?: StoredCloudInit,
): Promise<StoredCloudInit> {
  const { password, userData = present?.userData ?? '', hostName = hostNameFrom(vm.name), ...form } = wanted
  const kept = present?.passwordHash ?? null
  const passwordHash =
    typeof password === 'string' ? await driver.hashPassword(password) : password === null ? null : kept
  const networks = [form.network, ...(form.otherNetworks ?? present?.otherNetworks ?? [])]
  const settled = withNetworks({ ...form, ...storedSshKeys(form.sshKeys), hostName, userData, passwordHash }, networks)
  const changed = { ...settled, changedAt: new Date().toISOString(), keepHostKeys: !vm.isNew }
  if (present === undefined) return changed
  // Saved without a change, it must not be applied again.
  const { changedAt, keepHostKeys } = present
  return isDeepStrictEqual({ ...changed, changedAt, keepHostKeys }, present) ? present : changed
}

/** The settings of a VM, with other users who may log in. */
export async function withAccess(
  driver: Pick<VmDriver, 'hashPassword'>,
  present: StoredCloudInit,
  { user = present.user, sshKeys = sshKeysOf(present), password }: GuestAccess,
): Promise<StoredCloudInit> {
  const kept = password === undefined ? present.passwordHash : null
  const passwordHash = typeof password === 'string' ? await driver.hashPassword(password) : kept
  const { sshKeysWithOptions: _, ...others } = present
  return { ...others, ...storedSshKeys(sshKeys), user, passwordHash }
}

/** The part that may be shown. */
export function shownCloudInit(stored: StoredCloudInit): CloudInit {
  const { passwordHash, userData, keepHostKeys: _, sshKeysWithOptions: __, ...form } = stored
  return { ...form, sshKeys: sshKeysOf(stored), hasPassword: passwordHash !== null, hasUserData: userData !== '' }
}
