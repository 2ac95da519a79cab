import type { Guest, Notes } from './source.rules.ts'

/** The guest operating system by the names that VMware, VirtualBox and descriptions give it. */

export const WINDOWS: Guest = { type: 'windows', hasAllDrivers: false }
export const DEBIAN: Guest = { type: 'linux', hasAllDrivers: true }
export const LINUX: Guest = { type: 'linux', hasAllDrivers: false }
export const OTHER: Guest = { type: 'other', hasAllDrivers: false }
/** Up to Windows XP and Server 2003. */
export const WINDOWS_XP: Guest = { ...WINDOWS, lacksAhci: true, lacksE1000e: true }
/** From Vista to Windows 7 and Server 2008 R2. */
export const WINDOWS_7: Guest = { ...WINDOWS, lacksE1000e: true }
export const OLD_LINUX: Guest = { ...LINUX, lacksAhci: true, lacksE1000e: true }
/** Up to Debian 8 and Ubuntu 15.04. */
const OLD_DEBIAN: Guest = { ...DEBIAN, lacksVirtio: true }
/** Up to RHEL 6 and SLES 11. */
const LINUX_2_6: Guest = { ...LINUX, lacksVirtio: true }
const OLD_OTHER: Guest = { ...OTHER, lacksAhci: true, lacksE1000e: true }

const MACOS = /darwin|mac ?os|os x\b/
const NAMES: readonly [RegExp, Guest][] = [
  [MACOS, OTHER],
  [/netware|\bos\/?2|ecomstation|solaris ?[6-9](?!\d)|openserver ?5|unixware/, OLD_OTHER],
  [/bsd|solaris|vmkernel|esxi|^dos/, OTHER],
  [/\bwin(dows)?[ _]?(server[ _])?(xp|net|nt(?!_64)|me|2000|2003|95|98|3\.?1)/, WINDOWS_XP],
  [/\bwin(dows)?[ _]?(server[ _])?(7|vista|longhorn|2008)|^longhorn/, WINDOWS_7],
  [/windows|\bwin(\d|hyperv)/, WINDOWS],
  [/debian( gnu\/linux)?[ _]?[3-8](?!\d)|ubuntu( linux)?[ _]?(([4-9]|1[0-4])[._]?(04|06|10)|15\.04)(?!\d)/, OLD_DEBIAN],
  [/debian|ubuntu/, DEBIAN],
  [/^(other24x|linux2[24](?!\d))|\b2\.[24](\.x)? linux|linux 2\.[24](?!\d)/, OLD_LINUX],
  [
    /(rhel|centos|red ?hat enterprise linux( [aew]s)?)( release)? ?[23](?!\d)|(sles|suse linux enterprise( server)?) ?8(?![\d/])/,
    OLD_LINUX,
  ],
  [
    /(rhel|centos|oracle ?linux|red ?hat enterprise linux( server)?)( release)? ?[4-6](?![\d/])|(sles|suse linux enterprise( server)?) ?(9|1[01])(?!\d)/,
    LINUX_2_6,
  ],
  [
    /linux|centos|red ?hat|rhel|rocky|alma|fedora|suse|sles|oracle|photon|coreos|flatcar|gentoo|alpine|asianux|mandr|\barch\b/,
    LINUX,
  ],
]

/** The guest by the first of its `names` that is known. Notes when it cannot boot here at all. */
export function guestNamed(given: readonly (string | undefined)[], notes: Notes): Guest | undefined {
  const names = given.map(name => name?.slice(0, 200).toLowerCase() ?? '')
  if (names.some(name => MACOS.test(name))) notes.actions.push('macOS needs Apple hardware, and will not boot here.')
  if (names.some(name => /^arm-|arm64|aarch64/.test(name))) {
    notes.actions.push('This guest is built for ARM processors, and will not boot here.')
  }
  const named = names.flatMap(name => NAMES.find(([pattern]) => pattern.test(name))?.[1] ?? [])
  // "Other Linux" with the description "Debian 13".
  const isGeneric = named[0] === LINUX && /^(other|linux|$)/.test(names[0] || names[1] || '')
  const [first] = named
  if (first === DEBIAN || first === LINUX) {
    // A name without a release, such as "Debian GNU/Linux", leaves that to the other names.
    const hasRelease = /\d/.test((names.find(Boolean) ?? '').replace(/32|64/g, ''))
    const isOlder = (other: Guest) =>
      first === DEBIAN ? other === OLD_DEBIAN : other === OLD_LINUX || other === LINUX_2_6
    if (!hasRelease && named.some(isOlder)) return named.find(isOlder)
  }
  return (isGeneric && named.find(guest => guest.hasAllDrivers)) || first
}

const LINUX_LOADERS = [
  ...['debian', 'ubuntu', 'redhat', 'rocky', 'almalinux', 'centos', 'fedora'].map(vendor => `${vendor}\\shimx64.efi`),
  ...['sles', 'opensuse'].map(vendor => `${vendor}\\shim.efi`),
  ...['debian', 'ubuntu'].map(vendor => `${vendor}\\grubx64.efi`),
]

/** Where UEFI guests keep their boot loaders. The default path comes first, because a former system may have left its own. */
export const bootLoadersOf = (type: Guest['type']): string[] =>
  ['BOOT\\BOOTX64.EFI', ...(type === 'windows' ? ['Microsoft\\Boot\\bootmgfw.efi'] : LINUX_LOADERS)].map(
    path => `\\EFI\\${path}`,
  )

export const UEFI_32_BIT =
  'The VM has 32-bit UEFI firmware. The firmware here is 64-bit, so the guest needs a 64-bit boot loader to boot.'
