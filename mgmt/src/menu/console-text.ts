import type { HostMirror } from '../host/mirror/mirror.schema.ts'
import { paragraph } from './console.render.ts'

/** Everything that the console of a host shows. */
export interface ConsoleFacts {
  version: string
  hostName: string
  /** Runs as a live system, in memory. */
  live: boolean
  state: 'starting' | 'ready' | 'degraded' | 'stopping' | 'stopped'
  /** Last known state of the boot mirror. */
  mirror: HostMirror['state']
  /** Version that failed its health check and was rolled back. */
  rolledBack: string | undefined
  /** Addresses of the host, without prefix length. */
  addresses: readonly string[]
  port: number
  /** SHA-256 of the certificate, `AB:CD:…`; undefined until there is one. */
  fingerprint: string | undefined
  /** Undefined once the administrator has set a password. */
  setupCode: string | undefined
  /** The code for adding another host to the same cluster, while it is valid. */
  joinCode?: string | undefined
  cpuPercent: number
  memoryUsedBytes: number
  memoryBytes: number
}

const RULE = '-'.repeat(78)
const GIB = 1024 ** 3

/** URL for the browser: `https://192.0.2.1`, `https://[2001:db8::1]:8443`. */
export function urlOf(address: string, port: number): string {
  const host = address.includes(':') ? `[${address}]` : address
  return `https://${host}${port === 443 ? '' : `:${port}`}`
}

const STATES: Record<ConsoleFacts['state'], string> = {
  starting: 'starting …',
  ready: 'running',
  degraded: 'degraded: log in for details',
  stopping: 'shutting down …',
  stopped: 'not running',
}

const MIRRORS: Record<ConsoleFacts['mirror'], string | undefined> = {
  none: undefined,
  healthy: undefined,
  degraded: 'degraded, running on one disk: log in to replace the other',
  rebuilding: 'rebuilding, running on one disk until then',
}

function usage(facts: ConsoleFacts): string {
  const used = (facts.memoryUsedBytes / GIB).toFixed(1)
  const total = (facts.memoryBytes / GIB).toFixed(1)
  return `CPU ${Math.round(facts.cpuPercent)} %, memory ${used} of ${total} GiB`
}

/**
 * The console text for tty1 and the serial port. Plain text of at most 80 columns; only the fingerprint is longer,
 * because it must stay in one piece. Programs parse the lines `Address:`, `Fingerprint:`, `Setup code:` and `State:`:
 * keep their format.
 */
export function consoleText(facts: ConsoleFacts): string {
  const urls = facts.addresses.map(address => urlOf(address, facts.port))
  const mirror = MIRRORS[facts.mirror]
  const setup = facts.setupCode === undefined ? 'Set up: log in as admin' : `Setup code: ${facts.setupCode}`
  const lines = [
    '',
    `LimiQuantix ${facts.version} on ${facts.hostName}`,
    RULE,
    ...(facts.live ? ['Live session: all changes are lost at shutdown. No disk is used.', ''] : []),
    ...(urls.length === 0 ? ['Address: none yet, waiting for the network'] : urls.map(url => `Address: ${url}`)),
    // Logging in is only possible once the certificate is final.
    ...(facts.fingerprint === undefined ? [] : [`Fingerprint: ${facts.fingerprint}`, setup]),
    ...(facts.joinCode === undefined ? [] : [`Code to join a cluster: ${facts.joinCode}`]),
    '',
    `State: ${STATES[facts.state]}`,
    ...(mirror === undefined ? [] : [`Boot mirror: ${mirror}`]),
    ...(facts.rolledBack === undefined ? [] : [`Update: ${facts.rolledBack} was rolled back: log in for details`]),
    usage(facts),
    RULE,
  ]
  if (facts.setupCode !== undefined && facts.fingerprint !== undefined) {
    lines.push("Open the address in a browser. The host's certificate is self-signed:")
    lines.push('compare the fingerprint, then enter the setup code.')
  }
  return `${lines.join('\n')}\n`
}

export const CANNOT_START = 'State: the management service cannot start'

/** The console text after a start has failed. */
export const failureText = (version: string, advice: string): string =>
  ['', `LimiQuantix ${version}`, RULE, CANNOT_START, `${paragraph(advice)}${RULE}`, ''].join('\n')
