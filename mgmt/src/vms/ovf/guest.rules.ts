import { attribute, type El, find } from '../domain-xml/el.ts'
import type { Guest, Notes } from '../import/source.rules.ts'
import { textAt } from './envelope.rules.ts'

/** The guest operating system of an OVF: by VMware's or VirtualBox's name for it, its description, or its number. */

const WINDOWS: Guest = { type: 'windows', hasAllDrivers: false }
const DEBIAN: Guest = { type: 'linux', hasAllDrivers: true }
const LINUX: Guest = { type: 'linux', hasAllDrivers: false }
const OTHER: Guest = { type: 'other', hasAllDrivers: false }

const MACOS = /darwin|mac ?os|os x\b/
const NAMES: readonly [RegExp, Guest][] = [
  [MACOS, OTHER],
  [/bsd|solaris|netware|vmkernel|esxi|os\/?2|^dos/, OTHER],
  [/windows|\bwin(\d|net|xp|vista|longhorn|nt|me)/, WINDOWS],
  [/debian|ubuntu/, DEBIAN],
  [
    /linux|centos|red ?hat|rhel|rocky|alma|fedora|suse|sles|oracle|photon|coreos|flatcar|gentoo|alpine|asianux|mandr|\barch\b/,
    LINUX,
  ],
]

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index)

/** CIM_OperatingSystem.OSType. */
const NUMBERS: readonly [readonly number[], Guest][] = [
  [[...range(15, 19), 58, 63, 67, ...range(69, 77), 103, 105, ...range(111, 121)], WINDOWS],
  [range(93, 96), DEBIAN],
  [[36, 79, 80, ...range(82, 92), ...range(97, 101), ...range(106, 109)], LINUX],
]

export function guestOf(system: El, notes: Notes): Guest {
  const section = find(system, 'OperatingSystemSection')
  const names = [attribute(section, 'osType'), textAt(section, 'OSType'), textAt(section, 'Description')].map(
    name => name?.slice(0, 200).toLowerCase() ?? '',
  )
  if (names.some(name => MACOS.test(name))) notes.actions.push('macOS needs Apple hardware, and will not boot here.')
  if (names.some(name => /^arm-|arm64|aarch64/.test(name))) {
    notes.actions.push('This guest is built for ARM processors, and will not boot here.')
  }
  const named = names.flatMap(name => NAMES.find(([pattern]) => pattern.test(name))?.[1] ?? [])
  const numbered = NUMBERS.find(([numbers]) => numbers.includes(Number(attribute(section, 'id'))))?.[1]
  const guest = named[0] ?? numbered ?? OTHER
  // "Other Linux" with the description "Debian 13".
  const isGeneric = guest === LINUX && /^(other|linux|$)/.test(names[0] || names[1] || '')
  return isGeneric && named.includes(DEBIAN) ? DEBIAN : guest
}
