import { isDeepStrictEqual } from 'node:util'
import { invalidIssues } from '../../core/api/invalid-field.ts'
import type { Core } from '../../core/api/ports.ts'
import type { InProject } from '../../core/api/project-id.ts'
import { hostNameFrom } from '../../model/guest/cloud-init.rules.ts'
import type { CloudInit, CloudInitInput, GuestAccess, StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { withNetworks } from '../../model/guest/networks.rules.ts'
import {
  ignitionProblem,
  ineffectiveSetting,
  type RawFormat,
  rawFormatOf,
} from '../../model/guest/raw-user-data.rules.ts'
import { sshKeysOf, storedSshKeys } from '../../model/guest/ssh-key.rules.ts'
import type { VmDriver } from '../vm.driver.ts'
import { userDataParser } from './user-data.parser.ts'

/** Refuses a value like the validation of a schema would. */
function refuse(path: string, message: string): never {
  throw invalidIssues([{ in: 'body', path, message }])
}

/** The schema cannot check user data, because only the sandbox parses YAML. */
async function userDataProblem(
  { parsers }: Pick<Core, 'parsers'>,
  text: string,
  format: RawFormat | undefined,
  { projectId }: InProject,
): Promise<string | undefined> {
  if (format === 'ignition') return ignitionProblem(text)
  if (format !== undefined || text === '') return undefined
  return await parsers.run(userDataParser, text, { caller: `project ${projectId}` })
}

/**
 * The stored form of a request; `current` is what the VM had. Its password, custom YAML and the networks of further
 * adapters are kept when the request has none.
 */
export async function storedCloudInit(
  { core, driver }: { core: Pick<Core, 'parsers'>; driver: Pick<VmDriver, 'hashPassword'> },
  wanted: CloudInitInput,
  vm: InProject & { name: string; isNew: boolean },
  current?: StoredCloudInit,
): Promise<StoredCloudInit> {
  const { password, userData = current?.userData ?? '', hostName = hostNameFrom(vm.name) } = wanted
  const { user, sshKeys, network, otherNetworks, packages, guestAgent } = wanted
  const networks = [network, ...(otherNetworks ?? current?.otherNetworks ?? [])]
  const keepsUserData = wanted.userData === undefined
  const rawUserData = wanted.rawUserData ?? (keepsUserData && current?.rawUserData)
  const format = rawFormatOf({ userData, rawUserData })
  const isChecked = keepsUserData && format === rawFormatOf(current)
  const problem = isChecked ? undefined : await userDataProblem(core, userData, format, vm)
  if (problem !== undefined) refuse('cloudInit.userData', problem)
  const ineffective = format && ineffectiveSetting(format, { ...wanted, networks })
  if (ineffective) refuse(`cloudInit.${ineffective.key}`, ineffective.message)
  const kept = format ? null : (current?.passwordHash ?? null)
  const passwordHash =
    typeof password === 'string' ? await driver.hashPassword(password) : password === null ? null : kept
  const form = {
    user,
    hostName,
    network,
    packages,
    guestAgent,
    userData,
    passwordHash,
    ...(rawUserData && { rawUserData }),
  }
  const stored = withNetworks({ ...form, ...storedSshKeys(sshKeys) }, networks)
  const { repeatedAt, instanceOf } = current ?? {}
  const history = { ...(repeatedAt && { repeatedAt }), ...(instanceOf && { instanceOf }) }
  const changed = { ...stored, ...history, changedAt: new Date().toISOString(), keepHostKeys: !vm.isNew }
  if (current === undefined) return changed
  // Saved without a change, it must not be applied again.
  const { changedAt, keepHostKeys, readdressedAt } = current
  const unchanged = { ...changed, changedAt, keepHostKeys, ...(readdressedAt && { readdressedAt }) }
  return isDeepStrictEqual(unchanged, current) ? current : changed
}

/** The settings of a VM, with other users who may log in. */
export async function withAccess(
  driver: Pick<VmDriver, 'hashPassword'>,
  current: StoredCloudInit,
  { user = current.user, sshKeys = sshKeysOf(current), password }: GuestAccess,
): Promise<StoredCloudInit> {
  const format = rawFormatOf(current)
  const ineffective = format && ineffectiveSetting(format, { password, sshKeys })
  if (ineffective) refuse(`access.${ineffective.key}`, ineffective.message)
  const kept = password === undefined ? current.passwordHash : null
  const passwordHash = typeof password === 'string' ? await driver.hashPassword(password) : kept
  const { sshKeysWithOptions: _, ...others } = current
  return { ...others, ...storedSshKeys(sshKeys), user, passwordHash }
}

/** The part that may be shown. */
export function shownCloudInit(stored: StoredCloudInit): CloudInit {
  const { passwordHash, userData, keepHostKeys, sshKeysWithOptions, readdressedAt, repeatedAt, instanceOf, ...form } =
    stored
  const userDataFormat = rawFormatOf(stored)
  return {
    ...form,
    sshKeys: sshKeysOf(stored),
    hasPassword: passwordHash !== null,
    hasUserData: userData !== '',
    ...(userDataFormat && { userDataFormat }),
  }
}
