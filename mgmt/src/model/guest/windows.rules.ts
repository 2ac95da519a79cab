/** What Windows accepts in an answer file. The API validates by these rules, and the forms explain them. */

/** `drivers` is the folder on virtio-win.iso. */
export const WINDOWS_VERSIONS = {
  'server-2025': { label: 'Windows Server 2025', drivers: '2k25' },
  'server-2022': { label: 'Windows Server 2022', drivers: '2k22' },
  'server-2019': { label: 'Windows Server 2019', drivers: '2k19' },
  'windows-11': { label: 'Windows 11', drivers: 'w11' },
  'windows-10': { label: 'Windows 10', drivers: 'w10' },
} as const
export type WindowsVersion = keyof typeof WINDOWS_VERSIONS

const SERVER_EDITIONS = {
  SERVERSTANDARD: 'Standard (Desktop Experience)',
  SERVERSTANDARDCORE: 'Standard (Server Core)',
  SERVERDATACENTER: 'Datacenter (Desktop Experience)',
  SERVERDATACENTERCORE: 'Datacenter (Server Core)',
}

/** The images on Microsoft's ISOs, the default first. An evaluation ISO of a desktop version has only one. */
export function editionsOf(version: WindowsVersion): { value: string; label: string }[] {
  const named = (image: string, label = image) => ({ value: `${WINDOWS_VERSIONS[version].label} ${image}`, label })
  if (version.startsWith('server')) return Object.entries(SERVER_EDITIONS).map(([image, label]) => named(image, label))
  return [named('Pro'), named('Enterprise'), named('Education'), { value: '1', label: 'Evaluation (first image)' }]
}

export const defaultEdition = (version: WindowsVersion): string => editionsOf(version)[0]?.value ?? '1'

const MAX_NAME = 15

export const computerNameProblem = (name: string): string | undefined =>
  name.length <= MAX_NAME && /^(?!\d+$)[a-z\d]([a-z\d-]*[a-z\d])?$/i.test(name)
    ? undefined
    : `A computer name has up to ${MAX_NAME} letters, digits and hyphens, and not only digits.`

/** It is not shortened: two VMs could get the same name, and one would take over the other's account in the domain. */
export const computerNameFrom = (vmName: string): string => vmName.replace(/\.[a-z].*/i, '').replace(/[^a-z\d]+/gi, '-')

/** The default policy of Windows Server, whose Setup otherwise stops and asks for another password. */
export function passwordProblem(password: string, user: string): string | undefined {
  const kinds = [/\p{Lu}/u, /\p{Ll}/u, /\p{Lo}/u, /\d/, /[!-/:-@[-`{-~]/].filter(kind => kind.test(password))
  if (password.length < 8 || kinds.length < 3)
    return 'Use at least 8 characters, with three of these: upper case, lower case, digits and symbols.'
  const name = [user, 'Administrator'].find(
    each => each.length > 2 && password.toLowerCase().includes(each.toLowerCase()),
  )
  return name && `Windows refuses a password that contains the user name "${name}".`
}

/** Why the drivers on a CD with this label must not be installed (issues 1453 and 1614 of virtio-win). */
export function driverProblem(label = ''): string | undefined {
  const build = Number(/^virtio-win-0\.1\.(\d+)/i.exec(label)?.[1])
  return build >= 285 && build <= 294
    ? `The storage drivers of virtio-win 0.1.${build} can return wrong data under load. Use 0.1.271, or 0.1.295 or later.`
    : undefined
}
