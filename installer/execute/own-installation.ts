import { createHash, randomUUID } from 'node:crypto'
import type { Answers } from '../answers.schema.ts'
import { wasInterrupted } from '../existing-installation.ts'
import { TYPE } from '../layout.ts'
import type { Plan } from '../plan.ts'
import { nameOf, type Refusal, refusal } from '../refusals.ts'

/**
 * Firmware that prefers the medium runs its answer file at every boot. So the UUID of the ESP, which nothing encrypts
 * and no update changes, ends with a fingerprint of the file that has installed the disk.
 */

const DIGITS = 12

/**
 * Anyone who has the disk can read it, so it leaves out passwords. The token of the webhook tells one installation by
 * network boot from the next.
 */
export function fingerprintOf(text: string, answers: Answers): string {
  const parts = [answers, answers.webhook?.token?.reveal(), text.match(/^\s*#.*$/gm)]
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, DIGITS)
}

export const withFingerprint = (plan: Plan, fingerprint: string): Plan => ({
  ...plan,
  steps: plan.steps.map(step => {
    if (step.kind !== 'partition') return step
    const uuid = randomUUID().slice(0, -DIGITS) + fingerprint
    return { ...step, definitions: step.definitions.map(each => (each.type === 'esp' ? { ...each, uuid } : each)) }
  }),
})

/** For the disks that the plan would erase, although the same file has installed them. */
export function ownInstallations({ mode, system, mirror }: Plan, fingerprint: string): Refusal[] {
  const erased = mode === 'install' ? [system, mirror ?? []].flat() : []
  return erased
    .filter(disk => disk.partitions.some(({ type, uuid }) => type === TYPE.esp && uuid.endsWith(fingerprint)))
    .filter(disk => !wasInterrupted(disk))
    .map(disk =>
      refusal(
        'already_installed',
        disk,
        `This answer file has already installed ${nameOf(disk)}.`,
        'Remove the installation medium, and reboot. To erase the disk again, add or change a comment line in the file.',
      ),
    )
}
