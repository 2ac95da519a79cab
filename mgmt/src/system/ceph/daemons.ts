import { join } from 'node:path'
import { exec } from '../exec.ts'
import * as files from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import { instanceRuns, restartUnit, startUnit, stopUnit } from '../systemd/systemctl.ts'

/**
 * Ceph's daemons on this host. Each has a directory below `/var/lib/ceph`, and runs in `limiquantix-ceph@.service`;
 * `limiquantix-ceph.service` starts them with the host. All names are those that Ceph's own tools expect.
 */

const STATE = '/var/lib/ceph'
/** It also identifies the cluster that this host has daemons of. */
export const CONFIG = join(STATE, 'ceph.conf')
export const ADMIN_KEYRING = join(STATE, 'admin.keyring')
const OWNER = join(STATE, 'pool')
const JOINING = join(STATE, 'joining')
const NEW_MAP = join(STATE, 'new.monmap')
/** Settings and keys for clients, one directory per pool. */
const CLIENTS = join(STATE, 'clients')
const MAKE_MS = 180_000
/** systemd's own timeout is shorter. */
const START_MS = 120_000
const STOP_MS = 60_000

/** `mon.name`, `mgr.name`, `osd.0` */
export type Daemon = `${'mon' | 'mgr' | 'osd'}.${string}`

const directoryOf = (daemon: Daemon): string => {
  const [kind = '', name = ''] = daemon.split('.', 2)
  return join(STATE, kind, `ceph-${name}`)
}
const unitOf = (daemon: Daemon) => `limiquantix-ceph@${daemon}.service`

export async function writeSecret(path: string, content: string): Promise<void> {
  if ((await files.readText(path)) !== content) await files.replaceFile(path, content, 0o600)
}

async function makeDirectoryOf(daemon: Daemon, key: string): Promise<void> {
  const directory = directoryOf(daemon)
  await files.removeTree(directory)
  await files.makeDirectory(join(directory, '..'), 0o755)
  await files.makeDirectory(directory, 0o750)
  await files.replaceFile(join(directory, 'keyring'), key, 0o600)
}

export interface FirstMonitor {
  name: string
  fsid: string
  address: string
  /** The keyring of the monitors, and all others that the cluster has from the start. */
  keys: string
}

/** Creates the first monitor of a cluster. */
export async function makeFirstMonitor({ name, fsid, address, keys }: FirstMonitor): Promise<void> {
  await exec('monmaptool', ['--create', '--clobber', '--fsid', fsid, '--addv', name, placeOf(address), NEW_MAP])
  await makeMonitor(name, NEW_MAP, keys)
}

/** Where a monitor listens. */
function placeOf(address: string): string {
  const host = address.includes(':') ? `[${address}]` : address
  return `[v2:${host}:3300,v1:${host}:6789]`
}

/**
 * Edits the monitor map of a stopped monitor. `change` gets the names of the monitors, and the file to edit with
 * `monmaptool`.
 */
async function changeMonitorMap(name: string, change: (names: string[]) => Promise<string[][]>): Promise<void> {
  const monitor = ['--id', name, '--conf', CONFIG]
  await stopUnit(unitOf(`mon.${name}`), STOP_MS)
  try {
    await exec('ceph-mon', [...monitor, '--extract-monmap', NEW_MAP], { timeoutMs: MAKE_MS })
    const { stdout } = await exec('monmaptool', ['--print', NEW_MAP])
    const names = [...stdout.matchAll(/ mon\.(\S+)$/gm)].flatMap(([, found]) => found ?? [])
    for (const args of await change(names)) await exec('monmaptool', [...args, NEW_MAP])
    await exec('ceph-mon', [...monitor, '--inject-monmap', NEW_MAP], { timeoutMs: MAKE_MS })
  } finally {
    await files.remove(NEW_MAP)
    await startDaemon(`mon.${name}`)
  }
}

/** Tells the only monitor of a cluster its new address. */
export const moveMonitor = (name: string, address: string): Promise<void> =>
  changeMonitorMap(name, async () => [
    ['--rm', name],
    ['--addv', name, placeOf(address)],
  ])

/**
 * Removes all other monitors from the map, so that this one has quorum alone. `check` gets their names, and throws to
 * prevent it.
 */
export const keepOnlyMonitor = (name: string, check: (others: string[]) => Promise<void>): Promise<void> =>
  changeMonitorMap(name, async names => {
    const others = names.filter(each => each !== name)
    await check(others)
    return others.map(other => ['--rm', other])
  })

/** Creates an additional monitor, which synchronises from the others. */
export async function makeMonitor(name: string, map: string, keys: string): Promise<void> {
  const keysFile = join(STATE, 'new.keyring')
  const directory = directoryOf(`mon.${name}`)
  await files.removeTree(directory)
  await files.makeDirectory(join(directory, '..'), 0o755)
  await files.makeDirectory(directory, 0o750)
  await writeSecret(keysFile, keys)
  try {
    const make = ['--mkfs', '--id', name, '--conf', CONFIG, '--monmap', map, '--keyring', keysFile]
    await exec('ceph-mon', make, { timeoutMs: MAKE_MS })
  } finally {
    await files.remove(keysFile)
    await files.remove(map)
  }
}

export const makeManager = (name: string, key: string): Promise<void> => makeDirectoryOf(`mgr.${name}`, key)

export interface NewOsd {
  id: number
  uuid: string
  /** The block device that it uses. */
  device: string
  key: string
}

/** Creates the daemon of a disk, and formats the disk. */
export async function makeOsd({ id, uuid, device, key }: NewOsd, signal: AbortSignal): Promise<void> {
  await makeDirectoryOf(`osd.${id}`, key)
  const where = ['--bluestore-block-path', device]
  const make = ['--mkfs', '--id', String(id), '--osd-uuid', uuid, '--conf', CONFIG, '--no-mon-config', ...where]
  const capabilities = ['CAP_DAC_OVERRIDE', 'CAP_SYS_RESOURCE']
  await runOutside('ceph-osd', make, { capabilities, timeoutMs: MAKE_MS, signal })
}

export const startDaemon = (daemon: Daemon): Promise<void> => startUnit(unitOf(daemon), START_MS)

/** Changes a setting of a running daemon until it ends. Resolves with false when the daemon does not respond. */
export async function setOption(daemon: Daemon, name: string, value: number): Promise<boolean> {
  if (!instanceRuns(unitOf(daemon))) return false
  return await exec('ceph', [
    '--admin-daemon',
    `/run/ceph/ceph-${daemon}.asok`,
    'config',
    'set',
    name,
    String(value),
  ]).then(
    () => true,
    () => false,
  )
}

/** Starts the daemons with the host, and disconnects the disks of guests before they stop. */
export const startWithHost = (): Promise<void> => startUnit('limiquantix-ceph.service')

/** Stops a daemon permanently, and deletes its directory. A missing one is not an error. */
export async function removeDaemon(daemon: Daemon): Promise<void> {
  await stopUnit(unitOf(daemon), STOP_MS)
  await files.removeTree(directoryOf(daemon))
}

/** The pool that this host has daemons for; undefined when it has none. */
export const ownerHere = (): Promise<string | undefined> => files.readText(OWNER)
export const noteOwner = (poolId: string): Promise<void> => files.replaceFile(OWNER, poolId)

/** The number of copies that are still to be spread to this host; undefined when it has joined. */
export async function joiningWith(): Promise<number | undefined> {
  const text = await files.readText(JOINING)
  return text === undefined ? undefined : Number(text)
}
export const noteJoining = (copies: number): Promise<void> => files.replaceFile(JOINING, String(copies))
export const noteJoined = (): Promise<void> => files.remove(JOINING)

const clientFile = (id: string, kind: 'conf' | 'keyring') => join(CLIENTS, `${id}.${kind}`)
export const clientConfig = (id: string): string => clientFile(id, 'conf')
export const clientKeyring = (id: string): string => clientFile(id, 'keyring')

export async function writeClient(id: string, config: string, keyring: string): Promise<void> {
  await files.makeDirectory(CLIENTS, 0o700)
  await writeSecret(clientKeyring(id), keyring)
  await writeSecret(clientConfig(id), config)
}

export async function removeClient(id: string): Promise<void> {
  for (const kind of ['conf', 'keyring'] as const) await files.remove(clientFile(id, kind))
  await files.removeIfEmpty(CLIENTS)
}

/** Whether this host uses Ceph at all. */
export const isUsed = async (): Promise<boolean> =>
  (await ownerHere()) !== undefined || (await files.listNames(CLIENTS)).length > 0

/** The daemons of this host. */
export async function daemonsHere(): Promise<Daemon[]> {
  const kinds = ['osd', 'mgr', 'mon'] as const
  const names = kinds.map(async kind =>
    (await files.listNames(join(STATE, kind))).map((name): Daemon => `${kind}.${name.slice(name.indexOf('-') + 1)}`),
  )
  return (await Promise.all(names)).flat()
}

export async function startAll(): Promise<void> {
  for (const daemon of await daemonsHere()) await startDaemon(daemon)
}
/** Monitors first: the others need them. */
export async function restartAll(): Promise<void> {
  const all = (await daemonsHere()).toReversed()
  for (const daemon of all) await restartUnit(unitOf(daemon), START_MS)
}

/** Whether none of them has ended, or is about to start again. */
export const areRunning = async (): Promise<boolean> =>
  (await daemonsHere()).every(daemon => instanceRuns(unitOf(daemon)))

export const runningOsds = async (): Promise<number[]> =>
  (await daemonsHere()).flatMap(name =>
    name.startsWith('osd.') && instanceRuns(unitOf(name)) ? Number(name.slice(4)) : [],
  )

/** Stops all daemons of this host, and deletes their files, but not the content of their disks. */
export async function removeAll(): Promise<void> {
  for (const daemon of await daemonsHere()) await removeDaemon(daemon)
  // This disconnects every Ceph disk from this host by force: also those of VMs that belong to other pools.
  if ((await files.listNames(CLIENTS)).length === 0) await stopUnit('limiquantix-ceph.service', STOP_MS)
  for (const name of ['mon', 'mgr', 'osd', 'new.monmap', 'new.keyring', 'admin.keyring'])
    await files.removeTree(join(STATE, name))
  await files.remove(CONFIG)
  await files.remove(JOINING)
  // Last: until then, an interrupted removal can be continued.
  await files.remove(OWNER)
}
