import { setTimeout as delay } from 'node:timers/promises'
import { pollUntil } from '../../core/lib/retry.ts'
import { start } from '../exec.ts'
import { measure } from '../files/files.ts'
import type { LayerFile } from './qemu-img.layers.ts'

const POLL_MS = 20
const START_MS = 60_000

export interface NbdServer {
  isRunning(): boolean
  /** Resolves when the file is closed. */
  stop(): Promise<void>
}

/** Serves a disk read-only with qemu-nbd(8). Its image lock keeps VMs from writing to it. */
export async function serveDisk(
  { path, format }: LayerFile,
  { socket, exportName, bitmap }: { socket: string; exportName: string; bitmap?: string | undefined },
): Promise<NbdServer> {
  const stopping = new AbortController()
  // The file is written when the export is ready; the socket exists earlier.
  const pidFile = `${socket}.pid`
  const args = [
    // Another host may have written to the disk since this one cached it.
    ...['--read-only', '--cache=none', '--persistent', '--shared=0', `--format=${format}`],
    ...[`--socket=${socket}`, `--export-name=${exportName}`, `--pid-file=${pidFile}`],
    ...(bitmap === undefined ? [] : [`--bitmap=${bitmap}`]),
  ]
  const child = start('qemu-nbd', [...args, path], { signal: stopping.signal })
  let reason = 'it did not start in time'
  let isRunning = true
  const note = (text: unknown) => {
    reason = String(text).trim()
  }
  child.stderr.on('data', note)
  child.on('error', note)
  const closed = new Promise(resolve => child.once('close', resolve)).then(() => {
    isRunning = false
  })
  const stop = async () => {
    stopping.abort()
    // A process that waits for failed storage cannot be killed.
    await Promise.race([closed, delay(START_MS, undefined, { ref: false })])
  }
  const hasResult = async () => !isRunning || (await measure(pidFile)) !== undefined
  if ((await pollUntil(hasResult, { everyMs: POLL_MS, forMs: START_MS })) && isRunning)
    return { isRunning: () => isRunning, stop }
  await stop()
  throw new Error(`qemu-nbd ${path}: ${reason}`)
}
