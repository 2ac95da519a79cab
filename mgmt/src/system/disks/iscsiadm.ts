import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { inTurns } from '../../core/lib/in-turn.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { ExecError } from '../exec.ts'
import { makeDirectory, readText, removeTree, replaceFile } from '../files/files.ts'
import { type OutsideOptions, runOutside } from '../systemd/run-outside.ts'
import { startUnit } from '../systemd/systemctl.ts'
import { iscsiSessions } from './iscsi.sysfs.ts'

/** Targets and their settings, as iscsid reads them; only root can read them. */
const STATE = '/var/lib/iscsi'
const DISCOVERIES = join(STATE, 'send_targets')
const NAME_FILE = join(STATE, 'initiatorname.iscsi')

/** Exit codes of iscsiadm (iscsi_err.h). */
const TIMED_OUT = [4, 8, 11]
const EXISTS = 15
const NOTHING_FOUND = 21
const REFUSED = [13, 24]
const LOGOUT_MS = 30_000
/**
 * Without the second, the kernel hides its transports: a discovery reports "iSCSI driver not found", and a logout finds
 * no session.
 */
const WITH_TRANSPORTS = { capabilities: ['CAP_NET_ADMIN', 'CAP_SYS_ADMIN'] }

export interface Portal {
  address: string
  port: number
}

export interface Login {
  user: string
  password: string
  /** The credentials of the target. */
  mutual?: { user: string; password: string } | undefined
}

const written = ({ address, port }: Portal) => `${address.includes(':') ? `[${address}]` : address}:${port}`

const iscsiadm = async (args: readonly string[], options: OutsideOptions = {}) =>
  (await runOutside('iscsiadm', args, { network: true, capabilities: ['CAP_NET_ADMIN'], ...options })).stdout

const endedWith = (error: unknown, codes: readonly number[]): boolean =>
  error instanceof ExecError && codes.includes(error.exitCode ?? 0)
export const isRefused = (error: unknown): boolean => endedWith(error, REFUSED)
export const isUnreachable = (error: unknown): boolean =>
  endedWith(error, TIMED_OUT) || (error instanceof ExecError && error.timedOut)

/** The last message of iscsiadm after it has failed; undefined for other errors. */
export const reasonOf = (error: unknown): string | undefined =>
  error instanceof ExecError && error.exitCode !== null && !error.aborted
    ? (error.stderr.trim().split('\n').at(-1) ?? '').replace(/^iscsiadm: /, '')
    : undefined

/** The name by which targets know this host. */
export async function readInitiatorName(): Promise<string | undefined> {
  // A name that is taken for missing would be replaced, and the targets would not know the new one.
  const text = (await readText(NAME_FILE)) ?? ''
  return /^InitiatorName=(\S+)$/m.exec(text)?.[1]
}

export async function writeInitiatorName(name: string): Promise<void> {
  await replaceFile(NAME_FILE, `InitiatorName=${name}\n`, 0o600)
}

/**
 * Lines such as `10.0.0.5:3260,1 iqn.2026-12.example:disks`, also with an IPv6 address in brackets. The portal group is
 * -1 when the target reports none.
 */
export function parseTargets(output: string): { target: string; portal: Portal }[] {
  return output.split('\n').flatMap(line => {
    const [, bracketed, plain, port, target] = /^(?:\[(\S+)\]|(\S+)):(\d+)(?:,-?\d+)?\s+(.+)$/.exec(line.trim()) ?? []
    const address = bracketed ?? plain
    if (address === undefined || target === undefined) return []
    return { target, portal: { address, port: Number(port) } }
  })
}

/** iscsid starts on demand, and loads the kernel modules for a connection; a discovery does neither. */
async function ready(): Promise<void> {
  await Promise.all(['modprobe@iscsi_tcp.service', 'iscsid.socket'].map(unit => startUnit(unit)))
}

/** The settings of a discovery with CHAP. Pure. */
export const discoveryRecord = ({ address, port }: Portal, { user, password }: Login): string =>
  [
    ['type', 'sendtargets'],
    ['sendtargets.address', address],
    ['sendtargets.port', port],
    ['sendtargets.auth.authmethod', 'CHAP'],
    ['sendtargets.auth.username', user],
    ['sendtargets.auth.password', password],
  ]
    .map(([name, value]) => `discovery.${name} = ${value}\n`)
    .join('')

async function sendTargets(mode: readonly string[], portal: Portal, signal: AbortSignal) {
  const args = [...mode, '-t', 'sendtargets', '-o', 'nonpersistent', '-p', written(portal)]
  try {
    return parseTargets(await iscsiadm(args, { signal, ...WITH_TRANSPORTS }))
  } catch (error) {
    if (endedWith(error, [NOTHING_FOUND])) return []
    throw error
  }
}

/** Discoveries with CHAP run one after another, because they share a directory. */
const inTurn = inTurns()

/** Deletes the password of a discovery that the end of the service has interrupted. */
export const forgetDiscoveries = (): Promise<void> => inTurn(() => removeTree(DISCOVERIES))

/** The targets that a server offers to this host. Stores nothing. */
export async function discover(
  portal: Portal,
  login: Login | undefined,
  signal: AbortSignal,
): Promise<{ target: string; portal: Portal }[]> {
  await ready()
  if (login === undefined) return await sendTargets(['-m', 'discovery'], portal, signal)
  return await inTurn(async () => {
    // In a file: as an argument, every process could read the password.
    const directory = join(DISCOVERIES, `${portal.address},${portal.port}`)
    try {
      await makeDirectory(directory, 0o700)
      await replaceFile(join(directory, 'st_config'), discoveryRecord(portal, login), 0o600)
      return await sendTargets(['-m', 'discoverydb', '--discover'], portal, signal)
    } finally {
      await removeTree(directory)
    }
  })
}

/** Settings of a record with another login. Pure. */
export function withLogin(record: string, login: Login | undefined): string {
  const auth = login ? { authmethod: 'CHAP', username: login.user, password: login.password } : { authmethod: 'None' }
  const mutual = login?.mutual && { username_in: login.mutual.user, password_in: login.mutual.password }
  const lines = Object.entries({ ...auth, ...mutual }).map(([name, value]) => `node.session.auth.${name} = ${value}`)
  const others = record
    .split('\n')
    .filter(line => !/^node\.session\.auth\.(authmethod|username|password)(_in)? /.test(line))
  const end = others.findIndex(line => line.startsWith('# END'))
  return others.toSpliced(end === -1 ? others.length : end, 0, ...lines).join('\n')
}

/** Writes the password into the file that iscsid reads: as an argument of iscsiadm, every process could read it. */
async function writeLogin(target: string, { address, port }: Portal, login: Login | undefined): Promise<void> {
  const dir = join(STATE, 'nodes', target)
  for (const name of await readdir(dir, { recursive: true })) {
    const path = join(dir, name)
    if (!name.startsWith(`${address},${port}`) || (await stat(path)).isDirectory()) continue
    await replaceFile(path, withLogin(await readFile(path, 'utf8'), login), 0o600)
  }
}

/** Connects one path to a target; an existing connection is not an error. */
export async function connect(
  target: string,
  portal: Portal,
  login: Login | undefined,
  signal: AbortSignal,
): Promise<void> {
  await ready()
  const node = ['-m', 'node', '-T', target, '-p', written(portal)]
  await iscsiadm([...node, '-o', 'new'], { signal })
  await writeLogin(target, portal, login)
  try {
    await iscsiadm([...node, '--login'], { signal, timeoutMs: 60_000 })
  } catch (error) {
    if (!endedWith(error, [EXISTS])) throw error
  }
}

/** The kernel removes a session some time after `--logout` has succeeded, and until then its settings cannot be deleted. */
async function sessionsEnded(target: string): Promise<void> {
  const haveEnded = async () => !(await iscsiSessions()).some(each => each.target === target)
  await pollUntil(haveEnded, { everyMs: 200, forMs: LOGOUT_MS })
}

/** Closes all connections to a target and deletes its settings, including the password. */
export async function disconnect(target: string): Promise<void> {
  for (const action of [['--logout'], ['-o', 'delete']]) {
    try {
      await iscsiadm(['-m', 'node', '-T', target, ...action], { timeoutMs: 60_000, ...WITH_TRANSPORTS })
    } catch (error) {
      if (!endedWith(error, [NOTHING_FOUND])) throw error
    }
    await sessionsEnded(target)
  }
}

/** Detects added disks, and new sizes. */
export async function rescan(): Promise<void> {
  try {
    await iscsiadm(['-m', 'session', '--rescan'])
  } catch (error) {
    if (!endedWith(error, [NOTHING_FOUND])) throw error
  }
}
