import type { ConsoleStatus } from './console.schema.ts'

/** Facts that are available without the service. */
export interface MachineFacts {
  version: string
  /** The text of the idle console while the service cannot start. */
  startFailure?: string | undefined
  failedUnits: readonly string[]
  load: readonly number[]
  memoryUsedBytes: number
  memoryBytes: number
  disks: readonly { name: string; usedBytes: number; capacityBytes: number }[]
}

const GIB = 1024 ** 3
const gib = (bytes: number) => (bytes / GIB).toFixed(1)

/** Removes control characters from texts of other origin, such as log lines and names. */
export function printable(text: string): string {
  return text.replace(/\p{Cc}|\p{Cf}|[\u2028\u2029]/gu, character => (character === '\t' ? ' ' : '?'))
}

/** A text in lines of at most 78 columns, after an empty one. */
export const paragraph = (text: string): string => `\n${printable(text).replace(/(.{1,78})(?: +|$)/g, '$1\n')}`

/**
 * The status screen, one string per line, at most 80 columns; only the fingerprint is longer, because it must stay in
 * one piece.
 */
export function statusLines(status: ConsoleStatus | undefined, machine: MachineFacts): string[] {
  const told =
    status === undefined
      ? (machine.startFailure?.trim().split('\n') ?? [
          `LimiQuantix ${machine.version}`,
          '-'.repeat(78),
          'State: THE MANAGEMENT SERVICE DOES NOT RESPOND.',
          'Virtual machines keep running. Use the menu to restart it or read the logs.',
        ])
      : [
          ...status.text.trim().split('\n'),
          `Health: ${status.health}`,
          `Virtual machines running: ${status.runningVms}`,
        ]
  const failed = machine.failedUnits.length === 0 ? 'none' : machine.failedUnits.join(' ')
  return [
    ...told,
    `Load: ${machine.load.map(value => value.toFixed(2)).join(' ')}`,
    `Memory: ${gib(machine.memoryUsedBytes)} of ${gib(machine.memoryBytes)} GiB used`,
    ...machine.disks.map(
      ({ name, usedBytes, capacityBytes }) => `Disk ${name}: ${gib(usedBytes)} of ${gib(capacityBytes)} GiB used`,
    ),
    `Failed units: ${failed}`.slice(0, 80),
  ].map(printable)
}
