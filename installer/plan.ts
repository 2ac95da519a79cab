import type { Answers } from './answers.schema.ts'
import { contentRefusals } from './disk-contents.ts'
import type { Disk } from './disks.ts'
import { earlierInstallation, hasOurData, type Installation, partnerOf } from './existing-installation.ts'
import type { Facts } from './facts.ts'
import { MINIMUM_BYTES, MIRROR_MINIMUM_BYTES } from './layout.ts'
import { installSteps, renewSteps } from './plan.build.ts'
import { bytesOf, type Step } from './plan.steps.ts'
import { nameOf, type Refusal, refusal } from './refusals.ts'
import { type Choice, chooseDisk, type Needs, type Role, unsuitableReasons } from './select.ts'

/**
 * The core of the installer: (disks, answers, facts) → steps, or refusals. Pure; writes nothing and asks nothing.
 * Returns all reasons against an installation at once.
 */

/**
 * `install`: everything on the disk is new. `repair`: the system is rewritten, and settings and user data are kept.
 * `reinstall`: as repair, and the answer file is applied.
 */
export type Mode = 'install' | 'repair' | 'reinstall'

export interface Plan {
  mode: Mode
  version: string
  system: Disk
  mirror: Disk | null
  /** Of the disk `system`, if it is kept. */
  earlier: Installation | null
  answers: Answers
  steps: Step[]
  /** Bytes that all steps together copy and verify. */
  bytes: number
  /** Disks that do not respond. If one contained an installation, it would be mixed up with this one. */
  unread: readonly string[]
  /** The machine's action afterwards: it does not reboot while a disk does not respond. */
  after: Answers['after']
}

export type PlanResult = { ok: true; plan: Plan } | { ok: false; refusals: Refusal[] }

/** Plans an installation. */
export function planInstallation(facts: Facts, answers: Answers): PlanResult {
  const general = machineRefusals(facts, answers)
  const system = choose(facts, answers, 'system')
  const mirror = answers.disks.mirror === undefined ? null : choose(facts, answers, 'mirror')
  const undecided = [system, mirror].flatMap(choice => (choice !== null && 'refusals' in choice ? choice.refusals : []))
  if (!('disk' in system) || (mirror !== null && !('disk' in mirror))) return refuse([...general, ...undecided])

  const target = system.disk
  const mode = modeOf(target, answers)
  // The data that is kept is on both disks of a mirror, whether the answer file names the second or not.
  const second = mirror?.disk ?? (mode === 'install' ? null : partnerOf(target, facts.disks))
  const refusals = [
    ...general,
    ...unsuitableReasons(target, needs(facts, answers, 'system')),
    ...contentRefusals(target, answers.disks.wipe, unchosen(facts, target, second)),
    ...(mirror === null || second === null ? [] : mirrorRefusals(facts, answers, target, second)),
    ...otherInstallations(facts, target, second),
    ...(mode === 'install' ? [] : keepDataRefusals(facts, answers, target, mode)),
  ]
  return refusals.length > 0 ? refuse(refusals) : { ok: true, plan: planOf(facts, answers, mode, target, second) }
}

/** Each refusal is reported once, although two checks may find it. */
function refuse(refusals: Refusal[]): PlanResult {
  const unique = new Map(refusals.map(refusal => [`${refusal.code} ${refusal.disk}`, refusal]))
  return { ok: false, refusals: [...unique.values()] }
}

function needs(facts: Facts, answers: Answers, role: Role): Needs {
  const allowRemovable = answers.disks[role]?.removable ?? false
  const minimumBytes = answers.disks.mirror === undefined ? MINIMUM_BYTES : MIRROR_MINIMUM_BYTES
  return { role, sectorBytes: facts.image.sectorBytes, allowRemovable, minimumBytes }
}

const choose = (facts: Facts, answers: Answers, role: Role): Choice =>
  chooseDisk(facts.disks, answers.disks[role], needs(facts, answers, role))

function modeOf(disk: Disk, { disks }: Answers): Mode {
  if (disks.wipe === 'repair') return 'repair'
  const keeps = disks.wipe === 'keep-data' && earlierInstallation(disk)?.data === 'whole'
  return keeps ? 'reinstall' : 'install'
}

function machineRefusals({ machine }: Facts, { encryption }: Answers): Refusal[] {
  const found: Refusal[] = []
  if (!machine.uefi) {
    const remedy = 'Switch the firmware from BIOS or CSM to UEFI, and boot the installer again.'
    found.push(refusal('no_uefi', null, 'This machine was not booted by UEFI.', remedy))
  }
  if (encryption.mode === 'tpm' && !machine.tpm2) {
    const remedy = 'Enable the TPM in the firmware, or set "mode: passphrase" under encryption.'
    found.push(refusal('no_tpm', null, 'This machine has no TPM 2.0 to bind the encryption to.', remedy))
  }
  return found
}

/** Even if it has several paths, or presents parts of itself as disks. */
const isOneDisk = (a: Disk, b: Disk): boolean =>
  a.path === b.path || (a.serial !== '' && a.serial === b.serial && a.model === b.model)

function mirrorRefusals(facts: Facts, answers: Answers, system: Disk, mirror: Disk): Refusal[] {
  if (isOneDisk(mirror, system)) {
    const message = `${nameOf(mirror)} cannot be its own mirror.`
    return [refusal('mirror_same_disk', mirror, message, 'Choose two disks: disks.system and disks.mirror.')]
  }
  if (modeOf(system, answers) !== 'install') {
    if (partnerOf(system, facts.disks)?.path === mirror.path) return []
    const message = 'A mirror can only be set up by a new installation.'
    return [refusal('mirror_not_now', mirror, message, 'Leave disks.mirror out, or choose "wipe: wipe".')]
  }
  // No data on a mirror disk is ever kept: where the policy keeps data on the first disk, data here is refused.
  const policy = answers.disks.wipe === 'wipe' ? 'wipe' : 'refuse'
  return [
    ...unsuitableReasons(mirror, needs(facts, answers, 'mirror')),
    ...contentRefusals(mirror, policy, unchosen(facts, system, mirror)),
  ]
}

const unchosen = ({ disks }: Facts, system: Disk, mirror: Disk | null): Disk[] =>
  disks.filter(({ path }) => path !== system.path && path !== mirror?.path)

/** Other disks that a system would confuse with its own, because partitions and arrays are found by their names. */
function otherInstallations(facts: Facts, system: Disk, mirror: Disk | null): Refusal[] {
  return unchosen(facts, system, mirror)
    .filter(hasOurData)
    .map(disk =>
      refusal(
        ...(['other_installation', disk, `${nameOf(disk)} also holds an installation.`] as const),
        'Two installations in one machine could corrupt each other: remove that disk, install on it, or erase it ' +
          'first.',
      ),
    )
}

/** Reasons against writing a new system beside existing data. */
function keepDataRefusals({ image }: Facts, { encryption }: Answers, disk: Disk, mode: Mode): Refusal[] {
  const earlier = earlierInstallation(disk)
  if (earlier === undefined) return []
  const found: Refusal[] = []
  const slots = [
    [earlier.esp, image.espBytes],
    [earlier.root, image.rootBytes],
    [earlier.verity, image.verityBytes],
  ] as const
  for (const [slot, bytes] of slots) {
    if (slot.sizeBytes >= bytes) continue
    const message = `The partition ${slot.label} of ${disk.path} is too small for version ${image.version}.`
    found.push(refusal('slot_too_small', disk, message, 'Use the medium of an older version, or choose "wipe: wipe".'))
  }
  if (mode !== 'reinstall') return found
  if (earlier.encrypted && encryption.mode === 'none') {
    const remedy =
      'Specify how it is unlocked under encryption: "mode: tpm", or "mode: passphrase" with the passphrase.'
    found.push(refusal('state_encrypted', disk, `The state on ${disk.path} is encrypted.`, remedy))
  } else if (!earlier.encrypted && encryption.mode !== 'none') {
    const message = `The existing data on ${disk.path} is not encrypted, and cannot be encrypted afterwards.`
    found.push(refusal('state_not_encrypted', disk, message, 'Set "mode: none", or choose "wipe: wipe".'))
  }
  return found
}

function planOf(facts: Facts, answers: Answers, mode: Mode, system: Disk, mirror: Disk | null): Plan {
  const { image, unread } = facts
  const after = unread.length === 0 ? answers.after : 'power-off'
  const earlier = mode === 'install' ? null : (earlierInstallation(system) ?? null)
  const steps =
    earlier === null
      ? installSteps({ image, answers, system, mirror })
      : renewSteps({ image, answers, system, partner: mirror, earlier, seed: mode === 'reinstall' })
  const bytes = steps.reduce((sum, step) => sum + bytesOf(step), 0)
  return { mode, version: image.version, system, mirror, earlier, answers, steps, bytes, unread, after }
}
