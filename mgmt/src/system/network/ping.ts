import { ExecError, exec } from '../exec.ts'

/** ping(8). */

/** Of IPv4 and ICMP. */
const HEADER_BYTES = 28
const WAIT_SECONDS = 2

/** Whether an IPv4 packet of this size gets from an interface to an address and back, without being fragmented. */
export async function ping(device: string, address: string, bytes: number): Promise<boolean> {
  // With a deadline, it keeps sending until the first reply.
  const once = ['-c', '1', '-i', '0.2', '-w', String(WAIT_SECONDS)]
  try {
    await exec('ping', ['-4', '-nq', ...once, '-M', 'do', '-s', String(bytes - HEADER_BYTES), '-I', device, address])
    return true
  } catch (error) {
    if (error instanceof ExecError && error.exitCode !== null) return false
    throw error
  }
}
