import { z } from 'zod'
import { ExecError, exec } from '../exec.ts'
import { replaceFile } from '../files/files.ts'
import { devicesIn } from './osd-devices.ts'

/** Queries and changes of a cluster, as its administrator. */

export interface Administration {
  configFile: string
  /** For queries as another user than the administrator. */
  user?: string
}

const COMMAND_MS = 90_000
const CONNECT_SECONDS = 30
const REPLY_SECONDS = 60

/**
 * Sends commands to a monitor, one for each line of the input, and prints a reply for each. ceph(8) does the same, but reads
 * the descriptions of all commands first, which takes three times as long as everything else.
 */
const PROGRAM = `
import json, rados, sys
limits = dict(client_mount_timeout='${CONNECT_SECONDS}', rados_mon_op_timeout='${REPLY_SECONDS}')
try:
    with rados.Rados(conffile=sys.argv[1], name='client.' + sys.argv[2], conf=limits) as cluster:
        for line in sys.stdin:
            words, data = json.loads(line)
            request = json.dumps(words), bytes.fromhex(data)
            is_for_osd = words['prefix'] == 'pg'
            number, reply, message = cluster.pg_command(words['pgid'], *request) if is_for_osd else cluster.mon_command(*request)
            if number != 0:
                print(words['prefix'] + ': ' + message, file=sys.stderr)
                sys.exit(abs(number))
            print(reply.hex(), flush=True)
except rados.Error as error:
    print(error, file=sys.stderr)
    sys.exit(abs(error.errno or 1))
`

/** As the monitors describe them (`ceph --verbose`). */
export interface Command {
  prefix: string
  [parameter: string]: string | number | boolean | readonly string[]
}

interface Limits {
  signal?: AbortSignal | undefined
  timeoutMs?: number | undefined
}

/** Commands with their input; the replies as they are. */
export async function send(
  { configFile, user = 'admin' }: Administration,
  commands: readonly (readonly [Command, string | Buffer])[],
  { signal, timeoutMs = COMMAND_MS }: Limits = {},
): Promise<Buffer[]> {
  const lines = commands.map(([words, data]) => `${JSON.stringify([words, Buffer.from(data).toString('hex')])}\n`)
  const { stdout } = await exec('python3', ['-I', '-c', PROGRAM, configFile, user], {
    timeoutMs,
    shownAs: 'ceph',
    input: lines.join(''),
    ...(signal && { signal }),
  })
  return stdout
    .split('\n')
    .slice(0, commands.length)
    .map(line => Buffer.from(line, 'hex'))
}

/**
 * Runs commands one after another, until one fails. Returns the JSON reply of each; undefined when it is empty. `data`
 * is sent with each of them, and may be secret.
 */
export async function commands(
  at: Administration,
  all: readonly Command[],
  { data = [], ...limits }: Limits & { data?: readonly string[] } = {},
): Promise<unknown[]> {
  const asked = all.map((command, index) => [{ ...command, format: 'json' }, data[index] ?? ''] as const)
  const replies = (await send(at, asked, limits)).map(reply => reply.toString().trim())
  return replies.map(text => (text === '' ? undefined : JSON.parse(text)))
}

export const command = async (at: Administration, one: Command, limits: Limits = {}): Promise<unknown> =>
  (await commands(at, [one], limits))[0]

const Use = z.object({
  nodes: z.array(
    z.object({
      id: z.number(),
      name: z.string(),
      type: z.string(),
      kb: z.number().default(0),
      kb_used: z.number().default(0),
      status: z.string().optional(),
      reweight: z.number().optional(),
      crush_weight: z.number().default(0),
      device_class: z.string().optional(),
      children: z.array(z.number()).optional(),
    }),
  ),
})

export const Status = z.object({
  health: z.object({
    status: z.enum(['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_ERR']),
    checks: z.record(z.string(), z.object({ summary: z.object({ message: z.string() }) })),
  }),
  quorum_names: z.array(z.string()).default([]),
  monmap: z.object({ num_mons: z.number() }),
  osdmap: z.object({ num_osds: z.number(), num_up_osds: z.number(), num_in_osds: z.number() }),
  pgmap: z.object({
    pgs_by_state: z.array(z.object({ state_name: z.string(), count: z.number() })).default([]),
    num_pgs: z.number(),
    degraded_ratio: z.number().optional(),
    misplaced_ratio: z.number().optional(),
  }),
})
export type Status = z.infer<typeof Status>

export const status = async (at: Administration, signal?: AbortSignal): Promise<Status> =>
  Status.parse(await command(at, { prefix: 'status' }, { signal }))

const Names = z.object({ mons: z.array(z.object({ name: z.string() })) })

/** The state, and the names of all monitors. */
export async function statusAndMonitors(at: Administration): Promise<Status & { monitors: string[] }> {
  const [status, map] = await commands(at, [{ prefix: 'status' }, { prefix: 'mon dump' }])
  return { ...Status.parse(status), monitors: Names.parse(map).mons.map(({ name }) => name) }
}

const Monitors = z.object({ mons: z.array(z.object({ name: z.string(), public_addr: z.string() })) })

/** Names and addresses of the monitors. */
export async function monitorMap(at: Administration): Promise<{ monitors: string[]; addresses: string[] }> {
  const { mons } = Monitors.parse(await command(at, { prefix: 'mon dump' }))
  return {
    monitors: mons.map(({ name }) => name),
    addresses: mons.map(({ public_addr }) => public_addr.replace(/:\d+\/\d+$/, '')),
  }
}

/** Writes the monitor map that a new monitor starts with; returns its path. */
export async function saveMonitorMap(at: Administration): Promise<string> {
  const file = `${at.configFile}.monmap`
  const [map = ''] = await send(at, [[{ prefix: 'mon getmap' }, '']])
  await replaceFile(file, map, 0o600)
  return file
}

/** The share of the data that has all of its copies in the right place. */
export function completeness({ degraded_ratio = 0, misplaced_ratio = 0 }: Status['pgmap']): number {
  return Math.max(0, 1 - degraded_ratio - misplaced_ratio)
}

/** A disk of the cluster. */
export interface OsdUse {
  id: number
  /** The host in the cluster's map. */
  host: string | undefined
  /** The zone of that host in the map. */
  zone?: string | undefined
  isUp: boolean
  /** It has, or receives, data. */
  isIn: boolean
  sizeBytes: number
  usedBytes: number
  /** Its size in the cluster's map, which the monitors know too. */
  weightBytes?: number
  /** The physical disk. */
  device?: string | undefined
  /** Whether it is a hard disk; undefined until it has started for the first time. */
  rotational?: boolean | undefined
}

const USE: Command = { prefix: 'osd df', output_method: 'tree' }

export const osds = async (at: Administration): Promise<OsdUse[]> => osdsIn(await command(at, USE))

export async function osdsWithDevices(at: Administration, timeoutMs: number): Promise<OsdUse[]> {
  const [use, metadata] = await commands(at, [USE, { prefix: 'osd metadata' }], { timeoutMs })
  const devices = devicesIn(metadata)
  return osdsIn(use).map(osd => ({ ...osd, device: devices.get(osd.id) }))
}

/**
 * The same without sizes, which only the manager knows: after a failure it takes minutes until another host has taken
 * over.
 */
export const osdsByMonitors = async (at: Administration): Promise<OsdUse[]> =>
  osdsIn(await command(at, { prefix: 'osd tree' }))

export function osdsIn(reply: unknown): OsdUse[] {
  const { nodes } = Use.parse(reply)
  const parentOf = (type: string, id: number | undefined) =>
    nodes.find(node => node.type === type && node.children?.some(child => child === id))
  return nodes
    .filter(({ type }) => type === 'osd')
    .map(({ id, status: current, reweight = 0, kb, kb_used, crush_weight, device_class }) => ({
      id,
      isUp: current === 'up',
      isIn: reweight > 0,
      sizeBytes: kb * 1024,
      usedBytes: kb_used * 1024,
      weightBytes: crush_weight * 1024 ** 4,
      rotational: device_class ? device_class === 'hdd' : undefined,
      host: parentOf('host', id)?.name,
      zone: parentOf('zone', parentOf('host', id)?.id)?.name,
    }))
}

const Safe = z.object({ safe_to_destroy: z.array(z.number()) })

/** Whether all data is complete without these disks. The command succeeds in any case when it replies in JSON. */
export async function areSafeToDestroy(
  at: Administration,
  ids: readonly string[],
  signal?: AbortSignal,
): Promise<boolean> {
  try {
    const reply = Safe.parse(await command(at, { prefix: 'osd safe-to-destroy', ids }, { signal }))
    return ids.every(id => reply.safe_to_destroy.includes(Number(id)))
  } catch (error) {
    if (isRefusedForNow(error)) return false
    throw error
  }
}

const hasNumber = (error: unknown, number: number) => error instanceof ExecError && error.exitCode === number

/** No manager, or no quorum of monitors, responded in time. */
export const isSilent = (error: unknown): boolean =>
  hasNumber(error, 110) || (error instanceof ExecError && error.timedOut)

/** The cluster would lose data, or cannot tell: placement groups that have just moved have not reported yet. */
const isRefusedForNow = (error: unknown): boolean => hasNumber(error, 16) || hasNumber(error, 11) || isSilent(error)
