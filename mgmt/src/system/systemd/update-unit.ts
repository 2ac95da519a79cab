import { setInterval } from 'node:timers/promises'
import { ExecError, exec } from '../exec.ts'
import { readText } from '../files/files.ts'
import { isUnderWay, runUnit, startUnit, stopUnit } from './systemctl.ts'

/** Runs `/usr/lib/limiquantix/update` in its unit, because the service has no write access to disks. */

const unit = (verb: string) => `limiquantix-update@${verb}.service`
const INSTALL_MS = 30 * 60_000
/** The disk that the kernel is copied to may be busy. */
const PREVIOUS_MS = 5 * 60_000
const POLL_MS = 1_000

export interface KernelNames {
  /** The running version. */
  running: string
  /** The kernels on the boot partition. That of the other slot has its feature level, if it can be read. */
  files: { name: string; level: number | undefined }[]
  /** Versions selected in the boot loader, in order of preference, if they exist. */
  chosen: string[]
}

export async function readKernelNames(): Promise<KernelNames> {
  await startUnit(unit('status'))
  return parseStatus((await readText('/run/limiquantix/update/status')) ?? '')
}

/** Reads the output of `update status`. */
export function parseStatus(text: string): KernelNames {
  const words = text.split('\n').map(line => line.split(' '))
  const of = (kind: string) => words.filter(([first]) => first === kind).map(([, second = '']) => second)
  const running = of('running')[0]
  if (running === undefined) throw new Error('limiquantix-update@status.service produced no output')
  const files = words
    .filter(([first]) => first === 'kernel')
    .map(([, name = '', level]) => ({ name, level: level === undefined ? undefined : Number(level) }))
  return { running, files, chosen: of('chosen') }
}

/** Selects the other version for the next boot. */
export async function startPrevious(): Promise<void> {
  await runUnit(unit('previous'), PREVIOUS_MS)
}

/** Bytes written by the unit so far; undefined when not reported. */
async function written(): Promise<number | undefined> {
  try {
    const { stdout } = await exec('systemctl', ['show', '--property=IOWriteBytes', '--value', unit('install')])
    const bytes = Number(stdout.trim())
    return Number.isSafeInteger(bytes) ? bytes : undefined
  } catch (error) {
    // A missing progress must not stop an installation.
    if (error instanceof ExecError) return undefined
    throw error
  }
}

/** Reports the unit's progress until `signal` is aborted. */
async function watch(progress: (bytes: number) => void, signal: AbortSignal): Promise<void> {
  try {
    for await (const _ of setInterval(POLL_MS, undefined, { signal })) {
      const bytes = await written()
      if (bytes !== undefined) progress(bytes)
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

/** True while the unit runs, even if it was started before a restart of this service. */
export const isInstalling = async (): Promise<boolean> => await isUnderWay(unit('install'))

/**
 * Installs the staged update into the other slot, or waits for an installation in progress. An abort stops it and
 * leaves the running version unchanged.
 */
export async function installUpdate(progress: (bytes: number) => void, signal: AbortSignal): Promise<void> {
  const over = new AbortController()
  const watching = watch(progress, over.signal)
  try {
    // The progress reader only ends first with an error.
    await Promise.race([exec('systemctl', ['start', unit('install')], { timeoutMs: INSTALL_MS, signal }), watching])
  } catch (error) {
    await stopUnit(unit('install'))
    throw error
  } finally {
    over.abort()
    await watching
  }
}
