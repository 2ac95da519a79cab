import { z } from 'zod'
import { ExecError, type ExecOptions, exec, type Run } from '../exec.ts'
import { copying, type DiskFormat, OVERLAY_OPTIONS } from './qemu-img.ts'

/**
 * qemu-img(1) for files with backing files. Formats are always stated and never probed. `run` is for block devices,
 * which this service cannot write to.
 */

export interface LayerFile {
  path: string
  format: DiskFormat
}

type Percent = (done: number) => void

/** An empty qcow2 file on top of `base`, which is not opened: a running VM may use it. */
export async function createOverlay(path: string, base: LayerFile, sizeBytes: number, run: Run = exec): Promise<void> {
  const options = ['-f', 'qcow2', '-o', OVERLAY_OPTIONS, '-F', base.format, '-b', base.path, '-u']
  await run('qemu-img', ['create', '-q', ...options, path, String(sizeBytes)])
}

/** Merges `upper` into `lower`, which is a direct or indirect backing file; `upper` is not changed. */
export async function commit(
  upper: string,
  lower: string,
  percent: Percent,
  signal: AbortSignal,
  run: Run = exec,
): Promise<void> {
  await run('qemu-img', ['commit', '-p', '-d', '-f', 'qcow2', '-b', lower, upper], copying(percent, signal))
}

/**
 * Changes the backing file of `path` to `base` (or none) and copies the data that it would lack. Its content stays the
 * same.
 */
export async function rebase(
  path: string,
  base: LayerFile | undefined,
  percent: Percent,
  signal: AbortSignal,
  run: Run = exec,
): Promise<void> {
  const onto = base === undefined ? ['-b', ''] : ['-F', base.format, '-b', base.path]
  await run('qemu-img', ['rebase', '-p', '-f', 'qcow2', ...onto, path], copying(percent, signal))
}

/** Only writes the name of another backing file into `path`: it must have the same content as the current one. */
export async function renameBase(path: string, base: LayerFile, run: Run = exec): Promise<void> {
  await run('qemu-img', ['rebase', '-u', '-f', 'qcow2', '-F', base.format, '-b', base.path, path])
}

/**
 * Writes an NBD export into the empty overlay `path`, without the holes that do not claim to be zeros: there, the
 * overlay continues to show `base`.
 */
export async function fillOverlay(
  nbdUri: string,
  path: string,
  base: LayerFile,
  percent: Percent,
  signal: AbortSignal,
): Promise<void> {
  const to = ['-n', '-O', 'qcow2', '-F', base.format, '-B', base.path]
  await exec('qemu-img', ['convert', '-p', '-f', 'raw', ...to, nbdUri, path], copying(percent, signal))
}

/**
 * Writes a layer into the empty disk that an NBD server offers on `socket`. With a `base`, only its own data is written,
 * and that disk needs a backing file with the same content. Holes are neither read nor sent.
 */
export async function copyToExport(
  { file, base }: { file: LayerFile; base?: LayerFile | undefined },
  socket: string,
  { percent, signal, readLimit }: { percent: Percent; signal: AbortSignal } & Pick<ExecOptions, 'readLimit'>,
): Promise<void> {
  const holes = base === undefined ? ['--target-is-zero'] : ['-F', base.format, '-B', base.path]
  // With `-W`, reading, sending and writing overlap. Another host may have written the file since this one cached it.
  const from = ['-W', '-T', 'none', '-f', file.format, file.path]
  const convert = ['convert', '-p', '-n', ...holes, '-O', 'raw', ...from, `nbd+unix:///?socket=${socket}`]
  await exec('qemu-img', convert, { ...copying(percent, signal), readLimit })
}

const Checked = z.object({ 'image-end-offset': z.number() })
/** A paused VM waits for the result. */
const CHECK_STALL_MS = 10 * 60_000
/** Exit code of `check` for clusters that are allocated and not used, which a failed write can leave. */
const LEAKS = 3

/** The offset after the last cluster that a qcow2 disk uses on its device; even while a paused VM has it open. */
export async function endOf(path: string): Promise<number> {
  // The VM bypasses the host's cache, which may have tables of an earlier check.
  const check = ['check', '-U', '-T', 'none', '-f', 'qcow2', '--output=json', path]
  const printed: Buffer[] = []
  await exec('qemu-img', check, { stallMs: CHECK_STALL_MS, onStdout: chunk => printed.push(chunk) }).catch(error => {
    if (!(error instanceof ExecError) || error.exitCode !== LEAKS) throw error
  })
  return Checked.parse(JSON.parse(Buffer.concat(printed).toString()))['image-end-offset']
}

/** True when a file was refused because a VM has it open. */
export const isInUse = (error: unknown): boolean =>
  error instanceof ExecError && /Failed to get (shared )?"(write|consistent read)" lock/.test(error.stderr)
