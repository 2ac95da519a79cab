import { attribute, type El, find } from '../../core/lib/xml.ts'
import { DEBIAN, guestNamed, LINUX, OTHER, WINDOWS, WINDOWS_7, WINDOWS_XP } from '../import/guest.rules.ts'
import type { Guest, Notes } from '../import/source.rules.ts'
import { textAt } from './envelope.rules.ts'

/** The guest operating system of an OVF: by VMware's or VirtualBox's name for it, its description, or its number. */

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index)

/** CIM_OperatingSystem.OSType. */
const NUMBERS: readonly [readonly number[], Guest][] = [
  [[...range(15, 19), 58, 63, 67, ...range(69, 72), 75], WINDOWS_XP],
  [[73, 74, 76, 77, 103, 105], WINDOWS_7],
  [range(111, 121), WINDOWS],
  [range(93, 96), DEBIAN],
  [[36, 79, 80, ...range(82, 92), ...range(97, 101), ...range(106, 109)], LINUX],
]

export function guestOf(system: El, notes: Notes): Guest {
  const section = find(system, 'OperatingSystemSection')
  const names = [attribute(section, 'osType'), textAt(section, 'OSType'), textAt(section, 'Description')]
  const numbered = NUMBERS.find(([numbers]) => numbers.includes(Number(attribute(section, 'id'))))?.[1]
  return guestNamed(names, notes) ?? numbered ?? OTHER
}
