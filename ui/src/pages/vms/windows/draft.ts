import type { VmClone } from '../../../../../mgmt/api-types.ts'
import {
  computerNameFrom,
  computerNameProblem,
  defaultEdition,
  passwordProblem,
  type WindowsVersion,
} from '../../../../../mgmt/src/model/guest/windows.rules.ts'
import { cloneNames } from '../../../../../mgmt/src/vms/customisation/clone-names.rules.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { type NetworkDraft, networkRequest } from '../cloud-init/network-draft.ts'

const TEXTS = {
  computerName: '',
  user: 'admin',
  password: '',
  productKey: '',
  language: 'en-US',
  locale: '',
  timeZone: 'UTC',
  'domain.name': '',
  'domain.user': '',
  'domain.password': '',
  'domain.organisationalUnit': '',
}
/** Named by their paths in the request, so that its errors find them. */
export type WindowsText = keyof typeof TEXTS

export type WindowsDraft = typeof TEXTS & { isOn: boolean; joinsDomain: boolean; networks: readonly NetworkDraft[] }
export type InstallationDraft = WindowsDraft & { version: WindowsVersion; edition: string }
export type WindowsIssues = Record<string, string>

export const EMPTY_WINDOWS: WindowsDraft = { ...TEXTS, isOn: false, joinsDomain: false, networks: [] }

/** What an ISO probably contains, by its name and by a label such as `SSS_X64FREE_DE-DE_DV9`. */
export function guessInstallation(
  name: string,
  label = '',
): Pick<InstallationDraft, 'version' | 'edition' | 'language'> {
  const words = `${label} ${name}`
  const [, language = 'en', region = 'US'] = /fre\w?_([a-z]{2})-([a-z]{2})(?![a-z])/i.exec(words) ?? []
  const isServer = /server|svr|^SSS_/i.test(words)
  const year = (['2019', '2022'] as const).find(each => words.includes(each)) ?? '2025'
  const desktop = /win\D*10/i.test(words) ? 'windows-10' : 'windows-11'
  const version = isServer ? (`server-${year}` as const) : desktop
  return {
    version,
    edition: !isServer && /eval|x64free_/i.test(words) ? '1' : defaultEdition(version),
    language: `${language.toLowerCase()}-${region.toUpperCase()}`,
  }
}

export function windowsRequest(draft: WindowsDraft, adapters: number): NonNullable<VmClone['windows']> {
  const optional = (field: WindowsText) => draft[field].trim() || undefined
  const domain = {
    name: draft['domain.name'],
    user: draft['domain.user'],
    password: draft['domain.password'],
    organisationalUnit: optional('domain.organisationalUnit'),
  }
  return {
    computerName: optional('computerName'),
    user: draft.user,
    password: draft.password,
    productKey: optional('productKey'),
    language: optional('language'),
    locale: optional('locale'),
    timeZone: optional('timeZone'),
    networks: draft.networks.slice(0, adapters).map(networkRequest),
    ...(draft.joinsDomain && { domain }),
  }
}

/** The usual mistakes. The service finds the others. */
export function windowsIssues(draft: WindowsDraft, vmName: string, count = 1): WindowsIssues {
  const names = cloneNames(draft.computerName.trim() || computerNameFrom(vmName), count)
  const computerName = computerNameProblem(names.at(-1) ?? '')
  const password = passwordProblem(draft.password, draft.user)
  return { ...(computerName && { computerName }), ...(password && { password }) }
}

/** The errors of a refused request, by field. `NetworkFields` has names such as `addresses.0`. */
export const windowsRefusals = (error: unknown): WindowsIssues =>
  Object.fromEntries(
    Object.entries(fieldErrors(error)).flatMap(([path, message]) => {
      const [, field] = /^windows\.(.*)/.exec(path) ?? []
      return field === undefined ? [] : [[field.replace(/^networks\.(\d+)\.(\w+).*/, '$2.$1'), message]]
    }),
  )
