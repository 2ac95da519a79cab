import { ExecError, exec } from '../exec.ts'

/**
 * Whether the file system can reserve space for this file without writing it; NFS before 4.2 cannot. Creates a missing
 * file, and leaves the content of an existing one alone.
 */
export async function canAllocate(path: string): Promise<boolean> {
  try {
    await exec('fallocate', ['--length=1', '--', path])
    return true
  } catch (error) {
    // Other failures, such as a full disk, are reported by the write that follows.
    return !(error instanceof ExecError && error.stderr.includes('not supported'))
  }
}

/** Makes a file at least this long. Unlike a truncation, that cannot cut off what another process has just written. */
export async function lengthen(path: string, bytes: number): Promise<void> {
  await exec('fallocate', [`--offset=${bytes - 1}`, '--length=1', '--', path])
}
