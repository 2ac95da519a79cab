import { type ChargedVm, isPinned } from './budget.rules.ts'

/** When a host takes memory back from its guests, and how much (ADR 208). */

interface Load {
  readonly totalMiB: number
  readonly availableMiB: number
}

/** Shares of the host's memory in use. Each pair has a gap, so that nothing flaps. */
const KSM = { start: 0.8, stop: 0.7 }
const BALLOONS = { inflate: 0.9, aim: 0.85, deflate: 0.8 }
/** The most that a balloon changes in one round, and what stays usable in the guest, as shares of its memory. */
const STEP = 0.1
const CUSHION = 0.1
const LEAST_CUSHION_MIB = 64

const usedOf = ({ totalMiB, availableMiB }: Load) => 1 - availableMiB / totalMiB

export const needsKsm = (load: Load, isRunning: boolean): boolean => usedOf(load) > (isRunning ? KSM.stop : KSM.start)

export const needsBalloons = (load: Load): boolean => usedOf(load) > BALLOONS.inflate

/**
 * What a balloon leaves to a VM. Without a minimum of its own, that is the share of its memory which the limit backs
 * with real memory, so the minimums of a host within its budget always fit.
 */
export function minimumMiB(vm: ChargedVm, limitPercent: number | null): number {
  if (isPinned(vm)) return vm.memoryMiB
  return Math.min(vm.memoryMiB, vm.minMemoryMiB ?? Math.ceil((vm.memoryMiB * 100) / (limitPercent ?? 100)))
}

export interface BalloonedGuest {
  readonly memoryMiB: number
  readonly minimumMiB: number
  readonly inflatedMiB: number
  readonly usableMiB: number | undefined
}

const cushionOf = ({ memoryMiB }: BalloonedGuest) => Math.max(LEAST_CUSHION_MIB, CUSHION * memoryMiB)
const stepOf = ({ memoryMiB }: BalloonedGuest) => STEP * memoryMiB
const largestOf = ({ memoryMiB, minimumMiB }: BalloonedGuest) => memoryMiB - minimumMiB

/** A guest's report may be one round old, so it is asked for only half of what it could spare. */
function offerOf(guest: BalloonedGuest): number {
  const { inflatedMiB, usableMiB = 0 } = guest
  return Math.max(0, Math.min(stepOf(guest), (usableMiB - cushionOf(guest)) / 2, largestOf(guest) - inflatedMiB))
}

const returnOf = (guest: BalloonedGuest) => Math.min(guest.inflatedMiB, stepOf(guest))

/** The size of each balloon after this round, in the order of `guests`. */
export function planBalloons(load: Load, guests: readonly BalloonedGuest[]): number[] {
  const used = usedOf(load)
  const direction = used > BALLOONS.inflate ? 1 : used < BALLOONS.deflate ? -1 : 0
  const partOf = direction > 0 ? offerOf : returnOf
  const neededMiB = Math.abs(used - BALLOONS.aim) * load.totalMiB
  const scale = Math.min(
    1,
    neededMiB /
      Math.max(
        1,
        guests.reduce((sum, guest) => sum + partOf(guest), 0),
      ),
  )
  return guests.map(guest => {
    // A guest that runs short gets memory back, however short its host is.
    const isShort = guest.usableMiB !== undefined && guest.usableMiB < cushionOf(guest) / 2
    const change = isShort ? -returnOf(guest) : direction * scale * partOf(guest)
    return Math.max(0, Math.floor(Math.min(largestOf(guest), guest.inflatedMiB + change)))
  })
}
