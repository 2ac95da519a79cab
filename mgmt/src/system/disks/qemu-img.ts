import { access, rm, stat, writeFile } from 'node:fs/promises'
import { z } from 'zod'
import { retry } from '../../core/lib/retry.ts'
import { ExecError, type ExecOptions, exec, type Run, STALL_MS } from '../exec.ts'
import { canAllocate } from '../files/fallocate.ts'
import { runInSandbox } from '../systemd/sandbox.ts'
import { type DiskSource, described, filesOf, isForeign } from './qemu-img.source.ts'
import { type TargetOptions, withNbdTarget } from './qemu-nbd.target.ts'

/**
 * qemu-img(1). Formats are always stated and never probed: the content of a disk must not choose its own driver. The
 * functions that take a `DiskSource` open a foreign one only in the sandbox; the others are for the host's own files.
 */

export type DiskFormat = 'raw' | 'qcow2'

/** One cluster layout for all volumes; the guest's writes stay durable (no lazy refcounts). */
const LAYOUT = 'compat=1.1,cluster_size=65536,lazy_refcounts=off'
const optionsOf = (space: 'off' | 'falloc' | 'full') => `${LAYOUT},extended_l2=off,preallocation=${space}`
const QCOW2_OPTIONS = optionsOf('off')
/** With subclusters, a small write need not copy the rest of its cluster from the backing file. */
export const OVERLAY_OPTIONS = `${LAYOUT},extended_l2=on`

/**
 * How the space of a thick disk is allocated. Where the file system cannot do it, `falloc` writes one byte of every
 * 4 KiB, each with its own NFS request.
 */
const allocationFor = async (path: string) => ((await canAllocate(path)) ? 'falloc' : 'full')

/**
 * Limits for reading files of unknown origin: seconds of CPU time and bytes of memory. Not of address space, of which
 * each thread reserves 64 MiB or more: a copy to a slow disk has many.
 */
const MEMORY_LIMIT = '--data=1073741824'
const CPU_SECONDS = 60
/** Of a volume. A file that claims more gets no more time. */
const MAX_TIB = 64
const LIMITS = [`--cpu=${CPU_SECONDS}`, MEMORY_LIMIT]

/** A larger file has more tables: it gets another second of CPU time for each 4 GiB that it takes up. */
async function limitsFor({ path }: DiskSource): Promise<string[]> {
  const { blocks = 0 } = (await stat(path).catch(() => undefined)) ?? {}
  return [`--cpu=${CPU_SECONDS + Math.floor((blocks * 512) / 2 ** 32)}`, MEMORY_LIMIT]
}

/** Runs a command that only reads `source`, which is its last argument. */
async function reading(source: DiskSource, command: readonly string[], signal: AbortSignal, limits?: string[]) {
  const args = [...(limits ?? (await limitsFor(source))), ...command, described(source)]
  const options = { signal, stallMs: STALL_MS }
  if (!isForeign(source)) return await exec('prlimit', args, options)
  return await runInSandbox('prlimit', args, { ...options, files: filesOf(source) })
}

const Info = z.object({
  format: z.string(),
  'virtual-size': z.int().nonnegative(),
  'actual-size': z.number(),
  'backing-filename': z.string().optional(),
  'full-backing-filename': z.string().optional(),
  'backing-filename-format': z.string().optional(),
  'format-specific': z
    .object({
      data: z.object({
        'data-file': z.string().optional(),
        corrupt: z.boolean().optional(),
        'extended-l2': z.boolean().optional(),
      }),
    })
    .optional(),
})

export interface QemuImgInfo {
  virtualSizeBytes: number
  allocatedBytes: number
  refersToOtherFiles: boolean
  corrupt: boolean
  hasSubclusters: boolean
  /** Its backing file, if that is a file or device with a stated format. */
  base: { path: string; format: DiskFormat } | undefined
}

export async function createQcow2(
  path: string,
  sizeBytes: number,
  signal: AbortSignal,
  { isThick = false } = {},
): Promise<void> {
  const options = optionsOf(isThick ? await allocationFor(path) : 'off')
  const create = ['create', '-q', '-f', 'qcow2', '-o', options, path, String(sizeBytes)]
  // Where a file system cannot allocate space in advance, the file is written completely.
  await exec('qemu-img', create, { signal, ...(isThick && { stallMs: STALL_MS }) })
}

/** For a random passphrase, which needs no slow derivation. `path` has to be in a private directory in memory. */
export async function createEncryptedQcow2(path: string, sizeBytes: number, passphrase: string): Promise<void> {
  // QEMU opens a secret by its name, which the socket of a child's standard input does not allow.
  const keyFile = `${path}.key`
  await writeFile(keyFile, passphrase, { mode: 0o600, flag: 'wx' })
  const options = 'encrypt.format=luks,encrypt.key-secret=key,encrypt.iter-time=1'
  const secret = ['--object', `secret,id=key,file=${keyFile}`]
  // Whatever `iter-time` is, QEMU first measures the derivation for seconds of CPU time, which a busy host gives it slowly.
  const limits = { timeoutMs: 300_000 }
  const create = () =>
    exec('qemu-img', ['create', '-q', ...secret, '-f', 'qcow2', '-o', options, path, String(sizeBytes)], limits)
  // Its measurement of the CPU fails when that is faster than the kernel's clock.
  const when = (error: unknown) => /accurate CPU usage/.test(String(error))
  await retry(create, { everyMs: 10, forMs: 10_000, when }).finally(() => rm(keyFile))
}

/**
 * The content of a file of this format; even while a VM has it open. For files of unknown origin, this is only safe
 * after a check of their header: qemu-img opens the external data file that a qcow2 header names.
 */
export async function info(path: string, format: DiskFormat): Promise<QemuImgInfo> {
  const args = [...LIMITS, 'qemu-img', 'info', '-U', '-f', format, '--output=json', path]
  const { stdout } = await exec('prlimit', args)
  const parsed = Info.parse(JSON.parse(stdout))
  const data = parsed['format-specific']?.data
  const [basePath, baseFormat] = [parsed['full-backing-filename'] ?? '', parsed['backing-filename-format']]
  const hasBase = basePath.startsWith('/') && (baseFormat === 'raw' || baseFormat === 'qcow2')
  return {
    virtualSizeBytes: parsed['virtual-size'],
    allocatedBytes: parsed['actual-size'],
    refersToOtherFiles: parsed['backing-filename'] !== undefined || data?.['data-file'] !== undefined,
    corrupt: data?.corrupt ?? false,
    hasSubclusters: data?.['extended-l2'] ?? false,
    base: hasBase ? { path: basePath, format: baseFormat } : undefined,
  }
}

/**
 * Some bytes of the disk in a qcow2 file; those beyond its end are missing. Like `info`, only safe for files of unknown
 * origin after a check of their header.
 */
export async function readQcow2(path: string, position: number, length: number, signal: AbortSignal): Promise<Buffer> {
  const { virtualSizeBytes } = await info(path, 'qcow2')
  const there = Math.min(length, virtualSizeBytes - position)
  if (there <= 0) return Buffer.alloc(0)
  const read = ['-r', '-U', '-f', 'qcow2', '-c', `read -v ${position} ${there}`]
  const { stdout } = await exec('prlimit', [...LIMITS, 'qemu-io', ...read, path], { signal })
  return parseHexDump(stdout)
}

/** The same for any disk; the range has to be within it. Bytes that cannot be read are missing: a copy says why. */
export async function readDisk(source: DiskSource, position: number, length: number, signal: AbortSignal) {
  if (length <= 0) return Buffer.alloc(0)
  const read = ['qemu-io', '-r', '-c', `read -v ${position} ${length}`]
  try {
    return parseHexDump((await reading(source, read, signal)).stdout)
  } catch (error) {
    // qemu-io reports only a failure to open the disk on standard error.
    if (error instanceof ExecError && error.exitCode === 1 && error.stderr === '') return Buffer.alloc(0)
    throw error
  }
}

/** Lines of qemu-io's `read -v`: `00000010:  07 00 cd 10  ....`. */
export function parseHexDump(text: string): Buffer {
  const lines = text.matchAll(/^[0-9a-f]+: {2}((?:[0-9a-f]{2} )+)/gm)
  return Buffer.from([...lines].map(([, bytes = '']) => bytes.replaceAll(' ', '')).join(''), 'hex')
}

/** Exit codes of `check`. Leaks are clusters that are allocated and not used: wasteful, but harmless. */
const CHECKED = { corrupt: 2, leaks: 3 }

/**
 * True when the metadata of a qcow2 file is intact: no reference points outside the file (it was not truncated) or
 * twice to the same place. Throws when the check had no result.
 */
export async function isSound(path: string, signal: AbortSignal): Promise<boolean> {
  try {
    await reading({ path, format: 'qcow2' }, ['qemu-img', 'check', '-q'], signal)
    return true
  } catch (error) {
    const exitCode = error instanceof ExecError && !error.aborted ? error.exitCode : null
    if (exitCode === CHECKED.leaks) return true
    if (exitCode === CHECKED.corrupt) return false
    throw error
  }
}

/** Percentages in the output of `-p`: `    (12.34/100%)\r`. The last one of a piece counts. */
export function parsePercent(text: string): number | undefined {
  const last = [...text.matchAll(/\((\d+(?:\.\d+)?)\/100%\)/g)].at(-1)?.[1]
  return last === undefined ? undefined : Number(last)
}

/** How a program that copies with `-p` is run. */
export const copying = (percent: (done: number) => void, signal: AbortSignal): ExecOptions => ({
  signal,
  stallMs: STALL_MS,
  onStdout: (chunk: Buffer) => {
    const done = parsePercent(chunk.toString('latin1'))
    if (done !== undefined) percent(done)
  },
})

/** Copies the content of a disk into a new qcow2 file. After a failure, the caller has to delete the file. */
export async function convertToQcow2(
  source: DiskSource & { virtualSizeBytes: number },
  target: string,
  percent: (done: number) => void,
  signal: AbortSignal,
  { isThick = false, maxBytes }: { isThick?: boolean } & Pick<TargetOptions, 'maxBytes'> = {},
): Promise<void> {
  if (isForeign(source)) {
    await createQcow2(target, source.virtualSizeBytes, signal, { isThick })
    return await convertInSandbox(source, { path: target, format: 'qcow2' }, percent, { run: exec, signal, maxBytes })
  }
  const to = ['-O', 'qcow2', '-o', optionsOf(isThick ? await allocationFor(target) : 'off')]
  await exec('qemu-img', converting(source, to, target), copying(percent, signal))
}

/** Creates a qcow2 disk on a block device, which may contain anything. */
export async function createOnDevice(path: string, sizeBytes: number, run: Run): Promise<void> {
  await run('qemu-img', ['create', '-q', '-f', 'qcow2', '-o', QCOW2_OPTIONS, path, String(sizeBytes)])
}

/** Copies the content of a disk to the beginning of a disk on a block device that reads as zeros. */
export async function convertToDevice(
  source: DiskSource,
  target: { path: string; format: DiskFormat },
  percent: (done: number) => void,
  signal: AbortSignal,
  run: Run,
): Promise<void> {
  if (isForeign(source)) return await convertInSandbox(source, target, percent, { run, signal })
  const to = ['-n', '--target-is-zero', '-O', target.format]
  await run('qemu-img', converting(source, to, target.path), copying(percent, signal))
}

function converting({ path, format }: DiskSource, to: readonly string[], target: string): string[] {
  return ['convert', '-p', ...to, '-f', format, path, target]
}

/** Copies a foreign disk into an existing one that reads as zeros. */
async function convertInSandbox(
  source: DiskSource,
  target: { path: string; format: DiskFormat },
  percent: (done: number) => void,
  options: TargetOptions,
): Promise<void> {
  const convert = [MEMORY_LIMIT, 'qemu-img', 'convert', '-p', '-n', '--target-is-zero', '--target-image-opts']
  const how = { ...copying(percent, options.signal), files: filesOf(source) }
  await withNbdTarget(target, options, ({ socket, imageOptions }) =>
    runInSandbox('prlimit', [...convert, described(source), imageOptions], { ...how, socket }),
  )
}

/**
 * Throws when a qcow2 file is damaged or truncated, where QEMU would read zeros beyond its end. The reference counts of
 * a dirty file are expected to be wrong, and a copy does not use them.
 */
export async function checkWhole(source: DiskSource, signal: AbortSignal, { isDirty = false } = {}): Promise<void> {
  await reading(source, ['qemu-img', 'check', '-q'], signal).catch((error: unknown) => {
    const exitCode = error instanceof ExecError ? error.exitCode : null
    const isHarmless = exitCode === CHECKED.leaks || (exitCode === CHECKED.corrupt && isDirty && !isCutOff(error))
    if (!isHarmless) throw error
  })
}

/** The size of a disk, and the bytes that it needs as qcow2. */
export async function measure(
  source: DiskSource,
  signal: AbortSignal,
): Promise<{ virtualSizeBytes: number; neededBytes: number }> {
  const ask = async (args: string[], limits?: string[]): Promise<unknown> =>
    JSON.parse((await reading(source, ['qemu-img', ...args, '--output=json'], signal, limits)).stdout)
  // An NBD export has no allocated size.
  const virtualSizeBytes = Info.pick({ 'virtual-size': true }).parse(await ask(['info']))['virtual-size']
  // Even the empty parts of a VMDK disk are looked up one by one, which takes some seconds for each TiB.
  const seconds = CPU_SECONDS + Math.floor(30 * Math.min(virtualSizeBytes / 2 ** 40, MAX_TIB))
  const limits = isForeign(source) ? [`--cpu=${seconds}`, MEMORY_LIMIT] : [MEMORY_LIMIT]
  const { required } = z.object({ required: z.number() }).parse(await ask(['measure', '-O', 'qcow2'], limits))
  return { virtualSizeBytes, neededBytes: required }
}

/** Enlarges a disk that no VM has open; fails on the image lock otherwise (see `isLocked`). */
export async function resize(
  path: string,
  format: DiskFormat,
  sizeBytes: number,
  run: Run = exec,
  { isThick = false } = {},
): Promise<void> {
  // The probe would create a missing file.
  if (isThick) await access(path)
  const space = isThick ? [`--preallocation=${await allocationFor(path)}`] : []
  const grow = ['resize', '-q', ...space, '-f', format, path, String(sizeBytes)]
  await run('qemu-img', grow, isThick ? { stallMs: STALL_MS } : {})
}

const reports = (error: unknown, text: string): boolean => error instanceof ExecError && error.stderr.includes(text)

/** True when a disk of another product ends before the end that its tables state. */
export const isCutOff = (error: unknown): boolean =>
  ['points after', 'after EOF', 'truncated', 'exceeding the end of the file'].some(text => reports(error, text))

/** Failures of the host or its storage, which say nothing about the content of a file. */
const NOT_THE_FILE =
  /Input\/output error|No such (file|device)|Permission denied|not permitted|memory|allocate|open files|\block\b|Stale|timed out|Transport|Connection|temporarily|No space|quota|Read-only/i

const UNREADABLE = [
  /(?:Could not open|can't open device) '?json:.*\}'?: (.+)/,
  /error while reading [^:]*: (.+)/,
  /ERROR (.+ too large)/,
]

export const failedToRead = (error: unknown): boolean => reports(error, 'error while reading')

/** True when a copy failed because of its target, or of the way there. */
export const failedToWrite = (error: unknown): boolean =>
  ['error while writing', "Could not open 'nbd"].some(text => reports(error, text))

/** QEMU's reason, without any path, when it cannot open or read a source because of its content. */
export function whyUnreadable(error: unknown): string | undefined {
  if (!(error instanceof ExecError) || error.exitCode === null) return undefined
  if (error.exitCode === CHECKED.corrupt) return 'its tables are inconsistent'
  const reason = UNREADABLE.map(pattern => pattern.exec(error.stderr)?.[1]).find(Boolean)
  return reason === undefined || NOT_THE_FILE.test(reason)
    ? undefined
    : reason.replace(/(Could not open)? ?'[^']*'(: )?/g, '').slice(0, 200)
}

/** True when a VHDX was copied while its VM ran: it contains writes that only its own product can complete. */
export const isUnfinished = (error: unknown): boolean => reports(error, 'log that needs to be replayed')

/** True when a file was refused because a running VM has it open. */
export const isLocked = (error: unknown): boolean => reports(error, 'Failed to get "write" lock')

/** True when a program failed because the file system is full. */
export const ranOutOfSpace = (error: unknown): boolean =>
  ['No space left on device', 'ENOSPC'].some(text => reports(error, text))
