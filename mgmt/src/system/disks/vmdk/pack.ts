import { mkdtempDisposable } from 'node:fs/promises'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { isSea } from 'node:sea'
import { ExecError, exec } from '../../exec.ts'
import { newTemporaryKey } from '../../files/temporary-cipher.ts'
import type { LayerFile } from '../qemu-img.layers.ts'
import { copying } from '../qemu-img.ts'
import { serveDisk } from '../qemu-nbd.ts'
import { TOO_LARGE } from './writer.ts'

/** With these, deflate keeps up with the one thread that hashes the file. */
const MAX_THREADS = 16

/**
 * Copies a disk with all of its backing files into a compressed VMDK file, as VMware and VirtualBox import it (ADR 206).
 * The file is encrypted with a new `key`, because it may be in any pool. The caller has to delete it after a failure.
 */
export async function packVmdk(
  source: LayerFile,
  target: string,
  percent: (done: number) => void,
  signal: AbortSignal,
  threads = Math.min(MAX_THREADS, availableParallelism()),
): Promise<{ sha256: string; key: Buffer }> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'limiquantix-vmdk-'))
  const socket = join(directory.path, 'socket')
  const server = await serveDisk(source, { socket, exportName: '' })
  try {
    const script = isSea() ? [] : [join(import.meta.dirname, 'writer.main.ts')]
    const args = [...script, 'vmdk-writer', socket, target, String(threads)]
    const key = newTemporaryKey()
    const { stdout } = await exec(process.execPath, args, { ...copying(percent, signal), input: key })
    const digest = /^[0-9a-f]{64}$/m.exec(stdout)?.[0]
    if (digest === undefined) throw new Error('the VMDK writer ended without a result')
    return { sha256: digest, key }
  } finally {
    await server.stop()
  }
}

/** True when the compressed data is more than the format can address. */
export const isTooLarge = (error: unknown): boolean =>
  error instanceof ExecError && error.stderr.includes(`Error: ${TOO_LARGE}`)
