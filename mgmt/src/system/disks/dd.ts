import { ExecError, exec } from '../exec.ts'

const READ_MS = 5_000

/** Reads the first block past the page cache. */
async function readError(path: string): Promise<ExecError | undefined> {
  try {
    await exec('dd', [`if=${path}`, 'of=/dev/null', 'bs=4096', 'count=1', 'iflag=direct'], { timeoutMs: READ_MS })
    return undefined
  } catch (error) {
    if (error instanceof ExecError) return error
    throw error
  }
}

/** Whether the storage behind a file or device responds. */
export const isReadable = async (path: string): Promise<boolean> => (await readError(path)) === undefined

/** Whether the storage rejects a read, as opposed to not responding. */
export const failsToRead = async (path: string): Promise<boolean> => (await readError(path))?.timedOut === false
