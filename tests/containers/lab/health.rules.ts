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
const FAILED_VOTER = "limiquantix-etcd.service: Failed with result 'exit-code'."

/** Each such panic excuses one failure. A voter that is restarted afterwards remains a fault. */
function withoutRemovedVoters(entries: readonly JournalEntry[]): JournalEntry[] {
  let isRemoved = false
  return entries.filter(({ MESSAGE }) => {
    const isExcused = isRemoved && MESSAGE === FAILED_VOTER
    isRemoved = MESSAGE === REMOVED_VOTER || (isRemoved && !isExcused)
    return !isExcused
  })
}

function errorOfService(message: string): string | undefined {
  if (!message.startsWith('{"level":')) return undefined
  const { level, msg, err } = JSON.parse(message) as { level: number; msg?: string; err?: { message?: string } }
  return level >= ERROR_LEVEL ? [msg, err?.message].filter(Boolean).join(': ') : undefined
}

/** What went wrong, as `program: message`. */
export function faultsIn(entries: readonly JournalEntry[]): string[] {
  return withoutRemovedVoters(entries).flatMap(({ MESSAGE, PRIORITY, SYSLOG_IDENTIFIER, _COMM }) => {
    const program = SYSLOG_IDENTIFIER ?? _COMM
    const message = Array.isArray(MESSAGE) ? Buffer.from(MESSAGE).toString() : (MESSAGE ?? '')
    const isFault = Number(PRIORITY) <= ERROR_PRIORITY || (program === 'systemd' && OF_A_UNIT.test(message))
    const fault = errorOfService(message) ?? (isFault ? message : undefined)
    return fault === undefined ? [] : [`${program}: ${fault}`]
  })
}
