import type { Answers, WipePolicy } from '../../../../installer/answers.schema.ts'
import {
  type Disk,
  describeContents,
  earlierInstallation,
  type Facts,
  isBlank,
  isFree,
  isMedium,
  type PlanResult,
  planInstallation,
  unsuitableReasons,
} from '../../../../installer/planning.ts'
import type { InstallationAnswers, InstallationDisk } from './installation.schema.ts'

/** The possible policies for a disk's contents, the same as on the console. */
function policiesOf(disk: Disk): WipePolicy[] {
  if (isFree(disk)) return ['refuse']
  return earlierInstallation(disk)?.data === 'whole' ? ['repair', 'keep-data', 'wipe'] : ['wipe']
}

/** Why a disk cannot be used with any settings; null when it can. */
function whyUnsuitable(disk: Disk, { image }: Facts): string | null {
  if (isMedium(disk)) return 'This system was booted from it.'
  // Removable disks are allowed when the user chooses them explicitly.
  const [reason] = unsuitableReasons(disk, { role: 'system', sectorBytes: image.sectorBytes, allowRemovable: true })
  if (reason !== undefined) return `${reason.message} ${reason.remedy}`
  return disk.mountPoints.length === 0 ? null : `It is in use: mounted at ${disk.mountPoints.join(', ')}.`
}

/** A disk with its options, for the user's choice. */
export function diskView(disk: Disk, facts: Facts): InstallationDisk {
  const { path, model, serial, sizeBytes, transport, rotational, removable } = disk
  const earlier = earlierInstallation(disk)
  return {
    path,
    model,
    serial,
    sizeBytes,
    transport,
    rotational,
    removable,
    holds: isBlank(disk) ? 'nothing' : earlier === undefined ? 'other' : 'installation',
    contents: isBlank(disk) ? 'nothing' : describeContents(disk),
    encrypted: earlier?.encrypted ?? false,
    policies: policiesOf(disk),
    unsuitable: whyUnsuitable(disk, facts),
  }
}

/** The installer's plan for settings from the API. */
export const decide = (facts: Facts, given: InstallationAnswers): PlanResult => planInstallation(facts, whole(given))

/** The complete answers for the planner; the reboot is requested later. */
export const whole = (given: InstallationAnswers): Answers => ({ ...given, after: 'reboot' })
