import { mkdir, mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ExecError, type Run, STALL_MS } from '../exec.ts'
import { measure, removeTree } from '../files/files.ts'
import { isSandboxOn, SOCKET_FD } from '../systemd/sandbox.ts'
import type { LayerFile } from './qemu-img.layers.ts'

/**
 * Lets a program in the sandbox fill a disk. qemu-nbd(8) opens the disk and takes only its guest data over NBD, so the
 * program can neither write qcow2 metadata nor exceed the size of the disk, whatever kind of storage it is on.
 */

/** systemd cannot see the temporary directory of the service. */
const SOCKETS = '/run/limiquantix/conversions'
const POLL_MS = 20

export interface TargetOptions {
  run: Run
  signal: AbortSignal
  /** The length at which a file counts as full. */
  maxBytes?: number | undefined
  /** Bypasses the host's cache, and carries out the client's flushes. */
  isDirect?: boolean
}

/** The caller syncs the disk afterwards, as after any copy by qemu-img. */
export const WITHOUT_FLUSHES = '--cache=unsafe'

/** The options by which qemu-img in the sandbox reaches the export. */
function imageOptionsFor(socket: string): string {
  const server = isSandboxOn() ? `server.type=fd,server.str=${SOCKET_FD}` : `server.type=unix,server.path=${socket}`
  return `driver=nbd,${server}`
}

async function newDirectory(): Promise<string> {
  const parent = isSandboxOn() ? SOCKETS : tmpdir()
  await mkdir(parent, { recursive: true })
  return await mkdtemp(join(parent, 'nbd-'))
}

/** Serves `disk` for one connection of `fill`. The disk is closed when this settles. */
export async function withNbdTarget(
  disk: LayerFile,
  { run, signal, maxBytes, isDirect }: TargetOptions,
  fill: (target: { socket: string; imageOptions: string }) => Promise<unknown>,
): Promise<void> {
  const directory = await newDirectory()
  const socket = join(directory, 'socket')
  // It is written when the export is ready; the socket exists earlier.
  const pidFile = join(directory, 'pid')
  const cache = isDirect ? '--cache=none' : WITHOUT_FLUSHES
  const serve = ['qemu-nbd', cache, `--format=${disk.format}`, `--socket=${socket}`, `--pid-file=${pidFile}`]
  const failed = new AbortController()
  // It ends with `fill`, which may take weeks under a low bandwidth limit.
  const options = { signal: AbortSignal.any([signal, failed.signal]), timeoutMs: Number.POSITIVE_INFINITY }
  const server = run('prlimit', [`--fsize=${maxBytes ?? 'unlimited'}`, ...serve, disk.path], options)
  const ended = Promise.allSettled([server])
  let closing: NodeJS.Timeout | undefined
  try {
    while ((await measure(pidFile)) === undefined) {
      if (await Promise.race([server, delay(POLL_MS)])) throw new Error(`qemu-nbd did not serve ${disk.path}`)
    }
    await fill({ socket, imageOptions: imageOptionsFor(socket) })
    closing = setTimeout(() => failed.abort(), STALL_MS)
    // qemu-nbd exits with 0 even if it could not write the tables at the end.
    const { stderr } = await server
    if (/Failed to flush/.test(stderr)) throw new ExecError({ command: 'qemu-nbd', reason: 'failed', stderr })
  } finally {
    clearTimeout(closing)
    failed.abort()
    await ended
    await removeTree(directory)
  }
}

/** Deletes the sockets of a service that was killed. */
export const removeLeftoverSockets = (): Promise<void> => removeTree(SOCKETS)
