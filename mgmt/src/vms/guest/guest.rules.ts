import { ApiError } from '../../core/api/errors.ts'
/** Limits of a single request to a guest agent. */
export const GUEST_LIMITS = {
  argument: 16_384,
  input: 32_768,
  /** A command that takes longer continues in the guest. */
  seconds: 120,
  /** Characters kept of each of its outputs. */
  output: 262_144,
  fileBytes: 16 * 2 ** 20,
} as const

/** A command has outlasted its timeout. The guest has not refused it. */
export class StillRunning extends ApiError {}
