/** An entry as `journalctl --output=json` writes it. */
export interface JournalEntry {
  __CURSOR: string
  /** Bytes when it is not printable. */
  MESSAGE?: string | number[] | null
  PRIORITY?: string
  SYSLOG_IDENTIFIER?: string
  _COMM?: string
}

const ERROR_PRIORITY = 3
/** The service writes pino's JSON, all with the same priority. */
const ERROR_LEVEL = 50
/** systemd's messages about a unit that failed, is restarted, or whose process was killed. None is an error to it. */
const OF_A_UNIT =
  /: (Failed with result|Scheduled restart job|Watchdog timeout|\w+ process exited, code=(killed|dumped))/

/** A voter that was just removed may end with this, instead of cleanly: issue 21966 of etcd. */
const REMOVED_VOTER = 'panic: failed to find local ID in cluster members'
/** Unless the service stops that voter within a second, systemd restarts it, and it then ends cleanly. */
const AFTER_ITS_PANIC = [
  "limiquantix-etcd.service: Failed with result 'exit-code'.",
  'limiquantix-etcd.service: Scheduled restart job',
]

/**
 * A filter for the successive parts of one host's journal: each such panic excuses one failure and one restart. The
 * journal may list systemd's message before the program's output, and the restart may come in the next part.
 */
export function removedVoterFilter(): (entries: readonly JournalEntry[]) => JournalEntry[] {
  const excuses: string[] = []
  return entries => {
    excuses.push(...entries.flatMap(({ MESSAGE }) => (MESSAGE === REMOVED_VOTER ? AFTER_ITS_PANIC : [])))
    return entries.filter(({ MESSAGE }) => {
      const index = excuses.findIndex(start => String(MESSAGE).startsWith(start))
      if (index >= 0) excuses.splice(index, 1)
      return index < 0
    })
  }
}

function errorOfService(message: string): string | undefined {
  if (!message.startsWith('{"level":')) return undefined
  const { level, msg, err } = JSON.parse(message) as { level: number; msg?: string; err?: { message?: string } }
  return level >= ERROR_LEVEL ? [msg, err?.message].filter(Boolean).join(': ') : undefined
}

/** What went wrong, as `program: message`. */
export function faultsIn(entries: readonly JournalEntry[]): string[] {
  return entries.flatMap(({ MESSAGE, PRIORITY, SYSLOG_IDENTIFIER, _COMM }) => {
    const program = SYSLOG_IDENTIFIER ?? _COMM
    const message = Array.isArray(MESSAGE) ? Buffer.from(MESSAGE).toString() : (MESSAGE ?? '')
    const isFault = Number(PRIORITY) <= ERROR_PRIORITY || (program === 'systemd' && OF_A_UNIT.test(message))
    const fault = errorOfService(message) ?? (isFault ? message : undefined)
    return fault === undefined ? [] : [`${program}: ${fault}`]
  })
}
