import { ExecError, exec } from '../exec.ts'

const READ_MS = 5_000

/** Whether the storage behind a file or device responds: its first block is read past the page cache. */
export async function isReadable(path: string): Promise<boolean> {
  try {
    await exec('dd', [`if=${path}`, 'of=/dev/null', 'bs=4096', 'count=1', 'iflag=direct'], { timeoutMs: READ_MS })
    return true
  } catch (error) {
    if (error instanceof ExecError) return false
    throw error
  }
}
