import type { CloudInit, CloudInitInput } from '../../../../../mgmt/api-types.ts'
import {
  CLOUD_INIT_LIMITS,
  GUEST_USER,
  HOST_NAME,
  PACKAGE,
} from '../../../../../mgmt/src/model/guest/cloud-init.rules.ts'
import { ignitionProblem, rawFormatOf } from '../../../../../mgmt/src/model/guest/raw-user-data.rules.ts'
import { readSshKeys } from '../../../../../mgmt/src/model/guest/ssh-key.rules.ts'
import { type NetworkDraft, networkDraftOf, networkRequest, words } from './network-draft.ts'

/** The cloud-init settings in the form: lists are texts, as users paste them. */
export type CloudInitDraft = {
  user: string
  /** Empty keeps the current one. */
  password: string
  /** One per line. */
  sshKeys: string
  /** Empty for one derived from the VM's name. */
  hostName: string
  /** Of each adapter; those that are missing use DHCP. */
  networks: readonly NetworkDraft[]
  packages: string
  guestAgent: boolean
  userData: string
  rawUserData: boolean
}
/** Errors by field; those of adapters are numbered. */
export type CloudInitIssues = Partial<
  Record<keyof CloudInitDraft | `${'addresses' | 'gateways' | 'nameServers'}.${number}`, string>
>

export const EMPTY_CLOUD_INIT: CloudInitDraft = {
  user: 'admin',
  password: '',
  sshKeys: '',
  hostName: '',
  networks: [],
  packages: '',
  guestAgent: true,
  userData: '',
  rawUserData: false,
}

/** The form for the existing settings of a VM. */
export function cloudInitDraftOf(current: CloudInit, userData: string): CloudInitDraft {
  const { user, sshKeys, hostName, network, otherNetworks = [], packages, guestAgent } = current
  return {
    user,
    password: '',
    sshKeys: sshKeys.join('\n'),
    hostName,
    networks: [network, ...otherNetworks].map(networkDraftOf),
    packages: packages.join(' '),
    guestAgent,
    userData,
    rawUserData: current.rawUserData ?? false,
  }
}

/** Without what the form hides for user data that reaches the guest unchanged. */
function visiblePart(draft: CloudInitDraft): CloudInitDraft {
  const format = rawFormatOf(draft)
  if (format === undefined) return draft
  const { userData, rawUserData, hostName, networks } = draft
  return { ...EMPTY_CLOUD_INIT, userData, rawUserData, ...(format !== 'ignition' && { hostName, networks }) }
}

export function cloudInitRequest(typed: CloudInitDraft): CloudInitInput {
  const draft = visiblePart(typed)
  const { user, password, hostName, guestAgent, userData } = draft
  const [network = null, ...otherNetworks] = draft.networks.map(networkRequest)
  return {
    user: user.trim(),
    ...(password !== '' && { password }),
    sshKeys: readSshKeys(draft.sshKeys).keys,
    ...(hostName.trim() !== '' && { hostName: hostName.trim() }),
    network,
    otherNetworks,
    packages: words(draft.packages),
    guestAgent,
    userData,
    ...(draft.rawUserData && { rawUserData: true }),
  }
}

/** Errors that prevent sending the form, by field. `hasPassword` when an existing one is kept. */
export function cloudInitIssues(typed: CloudInitDraft, hasPassword = false): CloudInitIssues {
  const draft = visiblePart(typed)
  const issues: CloudInitIssues = {}
  const { keys, problem } = readSshKeys(draft.sshKeys)
  if (!GUEST_USER.test(draft.user.trim()))
    issues.user = 'Use lower-case letters, digits, "-" and "_", beginning with a letter.'
  if (problem !== undefined) issues.sshKeys = problem
  if (
    draft.password === '' &&
    !hasPassword &&
    !draft.rawUserData &&
    keys.length === 0 &&
    problem === undefined &&
    draft.userData.trim() === ''
  )
    issues.password = 'Set a password or add an SSH key; otherwise no user can log in.'
  if (draft.hostName.trim() !== '' && !HOST_NAME.test(draft.hostName.trim()))
    issues.hostName = 'Use letters, digits and "-", with dots between names.'
  for (const [index, { fixed, addresses }] of draft.networks.entries())
    if (fixed && words(addresses).length === 0) issues[`addresses.${index}`] = 'Enter an address such as 192.0.2.10/24.'
  const wrongPackage = words(draft.packages).find(name => !PACKAGE.test(name))
  if (wrongPackage !== undefined) issues.packages = `"${wrongPackage}" is not a valid package name.`
  const unreadable = rawFormatOf(draft) === 'ignition' && ignitionProblem(draft.userData)
  if (unreadable) issues.userData = unreadable
  if (draft.userData.length > CLOUD_INIT_LIMITS.userData) issues.userData = 'Use 64 KiB or less.'
  return issues
}

/** The control that an error of the API belongs to, from the path of the refused property. */
export function cloudInitRefusals(errors: Record<string, string>): CloudInitIssues {
  const issues: CloudInitIssues = {}
  for (const [path, message] of Object.entries(errors)) {
    const [, adapter, head = ''] = /^(?:body\.)?cloudInit\.(?:network\.|otherNetworks\.(\d+)\.)?(\w+)/.exec(path) ?? []
    if (head in EMPTY_CLOUD_INIT) issues[head as keyof CloudInitDraft] = message
    else if (head === 'addresses' || head === 'gateways' || head === 'nameServers')
      issues[`${head}.${adapter === undefined ? 0 : Number(adapter) + 1}`] = message
  }
  return issues
}
