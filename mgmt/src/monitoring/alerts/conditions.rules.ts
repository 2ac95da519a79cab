import type { AlertKind } from '../../model/alerts/alert.schema.ts'

interface Timing {
  /** How long the problem must persist before an alert is raised. */
  raiseAfter: number
  /** A problem that returns within this time is flapping, and is only reported as resolved after this time. */
  quiet: number
  /** A one-time event that never resolves: it stays for a day, or until it is acknowledged. */
  isEvent?: true
}

const MINUTE = 60

/** In seconds. */
export const TIMING: Readonly<Record<AlertKind, Timing>> = {
  'host-unreachable': { raiseAfter: MINUTE, quiet: 5 * MINUTE },
  // Most hosts that go down are only rebooting.
  'host-off': { raiseAfter: 15 * MINUTE, quiet: 0 },
  'cut-off': { raiseAfter: MINUTE, quiet: 5 * MINUTE },
  service: { raiseAfter: 2 * MINUTE, quiet: 5 * MINUTE },
  disk: { raiseAfter: 0, quiet: 60 * MINUTE },
  mirror: { raiseAfter: 0, quiet: 5 * MINUTE },
  'pool-unreachable': { raiseAfter: MINUTE, quiet: 5 * MINUTE },
  'pool-space': { raiseAfter: 0, quiet: 30 * MINUTE },
  'pool-overcommitted': { raiseAfter: 0, quiet: 60 * MINUTE },
  'pool-copies': { raiseAfter: 5 * MINUTE, quiet: 10 * MINUTE },
  // Both are averages of ten minutes.
  processor: { raiseAfter: 0, quiet: 15 * MINUTE },
  memory: { raiseAfter: 0, quiet: 15 * MINUTE },
  // Each rule has its own duration.
  rule: { raiseAfter: 0, quiet: MINUTE },
  certificate: { raiseAfter: 0, quiet: 60 * MINUTE },
  time: { raiseAfter: 15 * MINUTE, quiet: 15 * MINUTE },
  update: { raiseAfter: 0, quiet: 0 },
  vm: { raiseAfter: 0, quiet: 5 * MINUTE },
  'vms-restarted': { raiseAfter: 0, quiet: 0, isEvent: true },
  backup: { raiseAfter: 0, quiet: 5 * MINUTE },
  task: { raiseAfter: 0, quiet: 0, isEvent: true },
}

/** How long an event stays on the list. */
export const EVENT_SECONDS = 24 * 60 * MINUTE

/** Certificates are renewed earlier, if they are renewed automatically. */
export const EXPIRES_DAYS = { warning: 14, critical: 3 }

/** Average over ten minutes, in percent. */
export const BUSY_PERCENT = { processor: 95, memory: 95 }

/** A pool can be overcommitted. That is normal, and only a problem once the pool begins to fill up. */
export const OVERCOMMITTED = { provisionedShare: 1.2, usedShare: 0.6 }
