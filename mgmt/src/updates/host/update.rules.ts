import { compareVersions } from '../../core/lib/version.rules.ts'

/** Interprets the names of kernels on the boot partition, and determines the outcome of updates. Pure. */

export interface Kernel {
  version: string
  /** Remaining boot attempts; null when the version is known good. */
  triesLeft: number | null
  /** The highest feature level that it supports, if that could be read from its image. */
  level?: number | undefined
}

/**
 * `limiquantix_1.2.3+2-1.efi`: version 1.2.3, two boot attempts left, one used (systemd.io/AUTOMATIC_BOOT_ASSESSMENT).
 */
export function parseKernel(name: string): Kernel | undefined {
  const match = /^limiquantix_([0-9A-Za-z.~^-]+?)(?:\+(\d+)(?:-\d+)?)?\.efi$/.exec(name)
  if (match === null) return undefined
  const [, version = '', tries] = match
  return { version, triesLeft: tries === undefined ? null : Number(tries) }
}

/** The state of the machine. */
export interface SlotFacts {
  running: string
  /** Kernels on the boot partition. */
  kernels: readonly Kernel[]
  /** Versions selected in the boot loader, in order of preference, if they exist. */
  chosen: readonly string[]
  bootId: string
  /** Failed boots since the last installation, oldest first: `TIME VERSION failed: REASON`. */
  failures: readonly string[]
}

/** A requested change of version, recorded before it starts. */
export interface Attempt {
  to: string
  /** Boot of the machine in which it was requested. */
  bootId: string
}

export type Outcome = { outcome: 'pending' | 'succeeded' } | { outcome: 'failed'; reason: string }

/** The outcome of an attempt, if it is known yet. */
export function outcomeOf({ to, bootId }: Attempt, facts: SlotFacts): Outcome {
  const kernel = facts.kernels.find(({ version }) => version === to)
  if (facts.running === to) return { outcome: kernel?.triesLeft === null ? 'succeeded' : 'pending' }
  if (facts.bootId === bootId) return { outcome: 'pending' }
  const failure = facts.failures.findLast(line => line.includes(` ${to} `))
  if (kernel === undefined) return { outcome: 'failed', reason: `Version ${to} is not on the disk any more.` }
  if (kernel.triesLeft !== 0) return { outcome: 'pending' }
  const why = failure === undefined ? '. It reported no reason.' : `: ${failure.replace(/^.*? failed: /, '')}.`
  return { outcome: 'failed', reason: `Version ${to} did not become healthy${why}` }
}

/** True until the running version has passed its health check: systemd then removes the counter from the name of its kernel. */
export function isOnTrial({ running, kernels }: Pick<SlotFacts, 'running' | 'kernels'>): boolean {
  return kernels.some(({ version, triesLeft }) => version === running && triesLeft !== null)
}

/** The version in the other slot, if there is one. */
export function otherOf({ running, kernels }: SlotFacts) {
  const kernel = kernels.find(({ version }) => version !== running)
  if (kernel === undefined) return null
  const { version, triesLeft } = kernel
  const state = triesLeft === null ? ('ready' as const) : triesLeft > 0 ? ('on-trial' as const) : ('failed' as const)
  return { version, triesLeft, state }
}

/** The version of the next boot: systemd-boot takes the selected one, or the newest with remaining attempts. */
export function nextOf({ running, kernels, chosen }: Omit<SlotFacts, 'bootId' | 'failures'>): string {
  const [first] = kernels.toSorted(
    (a, b) => Number(a.triesLeft === 0) - Number(b.triesLeft === 0) || compareVersions(b.version, a.version),
  )
  return chosen.find(choice => kernels.some(({ version }) => version === choice)) ?? first?.version ?? running
}
