/** User data that reaches the guest unchanged, instead of being merged with the form. The UI shares these rules. */

export const RAW_FORMATS = ['talos', 'ignition', 'raw'] as const
export type RawFormat = (typeof RAW_FORMATS)[number]

export const RAW_FORMAT_NAMES: Record<RawFormat, string> = {
  talos: 'A Talos configuration',
  ignition: 'An Ignition config',
  raw: 'Raw user data',
}

/** A script or a MIME message may contain a configuration for Talos without being one. */
const FOR_CLOUD_INIT = /^(#!|#cloud-|#include|#part-handler|## *template:|content-type:|mime-version:)/i
/** Terraform's `yamlencode` quotes keys and values. */
const TALOS_KEYS = [/^["']?version["']? *: +["']?v1alpha1\b/m, /^["']?machine["']? *:/m]

interface Json {
  ignition?: { version?: unknown } | null
  version?: unknown
  machine?: unknown
}

function parsed(text: string): Json | undefined {
  try {
    return JSON.parse(text.trimStart())
  } catch {
    return undefined
  }
}

function recognised(text: string): RawFormat | undefined {
  if (FOR_CLOUD_INIT.test(text)) return undefined
  if (!text.startsWith('{')) return TALOS_KEYS.every(key => key.test(text)) ? 'talos' : undefined
  const json = parsed(text)
  if (json ? 'ignition' in json : text.includes('"ignition"')) return 'ignition'
  return json?.version === 'v1alpha1' && json.machine ? 'talos' : undefined
}

interface Settings {
  userData?: string | undefined
  rawUserData?: boolean | undefined
}

/** Undefined for user data that is merged with the form. */
export const rawFormatOf = ({ userData = '', rawUserData }: Settings = {}): RawFormat | undefined =>
  recognised(userData.trimStart()) ?? (rawUserData ? 'raw' : undefined)

export const usesIgnition = ({ cloudInit }: { cloudInit?: Settings | undefined }): boolean =>
  rawFormatOf(cloudInit) === 'ignition'

/** A guest whose Ignition config cannot be read stops in an emergency shell. */
export function ignitionProblem(text: string): string | undefined {
  const json = parsed(text)
  if (json === undefined) return 'This Ignition config is not valid JSON. Check that it is complete.'
  return typeof json.ignition?.version === 'string' ? undefined : 'This Ignition config has no ignition.version.'
}

interface Form {
  password?: string | null | undefined
  sshKeys?: readonly string[] | undefined
  packages?: readonly string[] | undefined
  networks?: readonly unknown[]
}

/** The first setting of the form that such a guest would never get. */
export function ineffectiveSetting(format: RawFormat, { password, sshKeys, packages, networks }: Form) {
  const settings = [
    { key: 'password', what: 'the password', isSet: password },
    { key: 'sshKeys', what: 'SSH keys', isSet: sshKeys?.length },
    { key: 'packages', what: 'packages', isSet: packages?.length },
    { key: 'network', what: 'static addresses', isSet: format === 'ignition' && networks?.some(Boolean) },
  ]
  const found = settings.find(({ isSet }) => isSet)
  if (found === undefined) return undefined
  const message = `${RAW_FORMAT_NAMES[format]} reaches the guest unchanged, so ${found.what} would have no effect here. Remove this setting.`
  return { key: found.key, message }
}
