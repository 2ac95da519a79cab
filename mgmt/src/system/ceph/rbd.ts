import { basename } from 'node:path'
import { z } from 'zod'
import { retry } from '../../core/lib/retry.ts'
import { ExecError, type ExecOptions, exec } from '../exec.ts'
import { linkTarget, listNames, readText } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** rbd(8): disk images in a Ceph pool, and the kernel's block devices for them. Sizes are in bytes. */

/** A pool, and its user. The file names the monitors and the file with the key. */
export interface RbdPool {
  configFile: string
  user: string
  pool: string
}

export interface RbdImage {
  name: string
  sizeBytes: number
  allocatedBytes: number
  snapshots: string[]
}

/** Ceph's tools exit when no monitor responds; when disks are missing, they wait for them. */
const READ_MS = 30_000
const CHANGE_MS = 120_000
/** A large image takes long, because it is deleted in pieces. */
const REMOVE_MS = 3600_000
const DIFF = { ms: 1800_000, maxOutput: 64 * 1024 ** 2 }

export const access = ({ configFile, user }: Pick<RbdPool, 'configFile' | 'user'>) => [
  '--conf',
  configFile,
  '--id',
  user,
]

async function rbd(at: RbdPool, args: readonly string[], timeoutMs: number, options?: ExecOptions): Promise<string> {
  return (await exec('rbd', [...args, ...access(at), '--pool', at.pool], { ...options, timeoutMs })).stdout
}

const DEVICES = '/dev/rbd'
/** Path of an image's device while this host is connected to it. */
export const devicePath = (pool: string, image: string): string => `${DEVICES}/${pool}/${image}`

const Usage = z.object({
  images: z.array(
    z.object({
      name: z.string(),
      snapshot: z.string().optional(),
      provisioned_size: z.number(),
      used_size: z.number(),
    }),
  ),
})

/** `rbd du` of Ceph 18 now and then aborts, and works the next time. */
const AFTER_ABORT = {
  attempts: 3,
  everyMs: 200,
  when: (error: unknown) => error instanceof ExecError && error.signalName === 'SIGABRT',
}

export async function listImages(at: RbdPool): Promise<RbdImage[]> {
  const usage = await retry(() => rbd(at, ['du', '--format', 'json'], READ_MS), AFTER_ABORT)
  const { images } = Usage.parse(JSON.parse(usage))
  // Each snapshot has an entry of its own, and an entry counts only what was written since the one before.
  return [...Map.groupBy(images, ({ name }) => name)].map(([name, entries]) => {
    const sizeBytes = entries.find(({ snapshot }) => snapshot === undefined)?.provisioned_size ?? 0
    const usedBytes = entries.reduce((sum, entry) => sum + entry.used_size, 0)
    const snapshots = entries.flatMap(({ snapshot }) => snapshot ?? [])
    return { name, sizeBytes, allocatedBytes: Math.min(usedBytes, sizeBytes), snapshots }
  })
}

export const createImage = (at: RbdPool, image: string, sizeBytes: number): Promise<string> =>
  rbd(at, ['create', '--image', image, '--size', `${sizeBytes}B`], CHANGE_MS)

/** Devices that are connected get the new size at once. */
export const growImage = (at: RbdPool, image: string, sizeBytes: number): Promise<string> =>
  rbd(at, ['resize', '--image', image, '--size', `${sizeBytes}B`, '--no-progress'], CHANGE_MS)

export const removeImage = (at: RbdPool, image: string): Promise<string> =>
  rbd(at, ['remove', '--image', image, '--no-progress'], REMOVE_MS)

export const createSnapshot = (at: RbdPool, image: string, name: string): Promise<string> =>
  rbd(at, ['snap', 'create', '--image', image, '--snap', name, '--no-progress'], CHANGE_MS)

export const removeSnapshot = (at: RbdPool, image: string, name: string): Promise<string> =>
  rbd(at, ['snap', 'remove', '--image', image, '--snap', name, '--no-progress'], CHANGE_MS)

const Ranges = z.array(z.object({ offset: z.number(), length: z.number() }))

/** What was written or discarded between two snapshots; without `to`, until now. */
export async function diff(
  at: RbdPool,
  image: string,
  { from, to }: { from: string; to?: string | undefined },
  signal: AbortSignal,
) {
  const args = ['diff', '--image', image, '--from-snap', from, ...(to ? ['--snap', to] : []), '--format', 'json']
  return Ranges.parse(JSON.parse(await rbd(at, args, DIFF.ms, { maxOutput: DIFF.maxOutput, signal })))
}

/** For access to the kernel, which also loads its driver the first time. */
const KERNEL = { capabilities: ['CAP_SYS_ADMIN', 'CAP_SYS_MODULE'], network: true, timeoutMs: CHANGE_MS }

/** Creates the device of an image; an existing one is kept. The key is stored in the kernel's keyring. */
export async function connectImage(at: RbdPool, image: string): Promise<void> {
  if (await isConnected(at.pool, image)) return
  // With a client of its own, so that blocklisting it does not affect the other images of this host.
  // Windows reads into a page that it reuses meanwhile, which fails the checksum unless the kernel has its own buffer.
  const how = ['--options', 'ms_mode=prefer-crc,noshare,rxbounce']
  await runOutside('rbd', ['device', 'map', '--image', image, '--pool', at.pool, ...access(at), ...how], KERNEL)
}

export const isConnected = async (pool: string, image: string): Promise<boolean> =>
  (await linkTarget(devicePath(pool, image))) !== undefined

const REFRESH_MS = 10_000

/**
 * Whether Ceph rejects the device of an image; false when it does not respond. The kernel is made to fetch the image's
 * header, because it serves reads of unwritten blocks by itself.
 */
export async function isBlocklisted(pool: string, image: string): Promise<boolean> {
  const device = await linkTarget(devicePath(pool, image))
  if (device === undefined) return false
  try {
    await runOutside('tee', [`/sys/block/${basename(device)}/device/refresh`], {
      ...KERNEL,
      capabilities: ['CAP_SYS_ADMIN'],
      input: '1',
      timeoutMs: REFRESH_MS,
    })
    return false
  } catch (error) {
    // Ceph uses ESHUTDOWN for it.
    return says(error, /transport endpoint shutdown/)
  }
}

/** Removes the device of an image; a missing one is not an error. Rejects while a program has it open (`isBusy`). */
export async function disconnectImage(at: RbdPool, image: string): Promise<void> {
  if (await isConnected(at.pool, image))
    await runOutside('rbd', ['device', 'unmap', '--image', image, '--pool', at.pool, ...access(at)], KERNEL)
}

/** The images of a pool that this host is connected to. */
export const connectedImages = (pool: string): Promise<string[]> => listNames(`${DEVICES}/${pool}`)

const MAPPINGS = '/sys/bus/rbd/devices'

/** The addresses by which Ceph knows the devices of a pool. One that is being created or removed may be missing. */
export async function clientsOf(pool: string): Promise<{ image: string; address: string }[]> {
  const clients = []
  for (const id of (await listNames(MAPPINGS)).sort()) {
    const read = async (name: string) => (await readText(`${MAPPINGS}/${id}/${name}`))?.trim()
    const [itsPool, image, address] = await Promise.all(['pool', 'name', 'client_addr'].map(read))
    if (itsPool === pool && image && address) clients.push({ image, address })
  }
  return clients
}

/** Whether this host is connected to any image. */
export async function hasDevices(): Promise<boolean> {
  const pools = (await listNames(DEVICES)).map(pool => listNames(`${DEVICES}/${pool}`))
  return (await Promise.all(pools)).flat().length > 0
}

const GOES_MS = 15_000

/** Removes the devices of all images of a pool that no program has open, even when Ceph is unavailable. */
export async function disconnectAll(pool: string): Promise<void> {
  for (const image of await connectedImages(pool)) {
    const unmap = ['device', 'unmap', devicePath(pool, image)]
    await runOutside('rbd', unmap, { ...KERNEL, timeoutMs: GOES_MS }).catch(async error => {
      if (!isSilent(error)) return
      await runOutside('rbd', [...unmap, '--options', 'force'], { ...KERNEL, timeoutMs: GOES_MS }).catch(() => {})
    })
  }
}

/** Ceph's tools exit with the number of an error. */
const endedWith = (error: unknown, ...numbers: number[]): boolean =>
  error instanceof ExecError && error.exitCode !== null && numbers.includes(error.exitCode)

export const isMissing = (error: unknown): boolean => endedWith(error, 2)
export const isBusy = (error: unknown): boolean => endedWith(error, 16)
const says = (error: unknown, text: RegExp): boolean => error instanceof ExecError && text.test(error.stderr)
export const isDenied = (error: unknown): boolean =>
  endedWith(error, 13) || says(error, /auth_bad_method|permission (denied|error)|Operation not permitted/i)
export const isThere = (error: unknown): boolean => endedWith(error, 17)
export const hasNoSpace = (error: unknown): boolean => endedWith(error, 28, 122)
/** Also when the command timed out: without the disks of the cluster it would wait forever. */
export const isSilent = (error: unknown): boolean =>
  endedWith(error, 110) ||
  (error instanceof ExecError && error.timedOut) ||
  (!isDenied(error) && says(error, /failed to fetch mon config|timed out/i))
/** The last message of a tool that failed; undefined for other errors. */
export const reasonOf = (error: unknown): string | undefined =>
  error instanceof ExecError && error.exitCode !== null
    ? error.stderr.trim().split('\n').at(-1) || `error ${error.exitCode}`
    : undefined
