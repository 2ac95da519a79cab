import { ExecError, exec } from '../exec.ts'

const DEADLINE_MS = 4_000

/**
 * Size and free space of a file system that may hang, such as one of a server. Uses a child process, because a call
 * that hangs would block one of the few threads in which Node reads files.
 */
export async function spaceByChild(path: string): Promise<{ capacityBytes: number; availableBytes: number }> {
  const { stdout } = await exec('stat', ['--file-system', '--format=%S %b %a', '--', path], { timeoutMs: DEADLINE_MS })
  const [blockBytes = 0, blocks = 0, available = 0] = stdout.trim().split(' ').map(Number)
  return { capacityBytes: blockBytes * blocks, availableBytes: blockBytes * available }
}

/** Whether there is a file, asked in the same way. */
export async function existsByChild(path: string): Promise<boolean> {
  try {
    await exec('stat', ['--format=%i', '--', path], { timeoutMs: DEADLINE_MS })
    return true
  } catch (error) {
    if (error instanceof ExecError && /No such file/.test(error.stderr)) return false
    throw error
  }
}
