import { expect } from 'vitest'
import { PASSWORD } from '../../system/context.ts'
import type { Machine } from '../../system/machine.ts'

const DEADLINE_MS = 900_000

/**
 * Logs in with the `lqx` of a host, which needs quorum. The returned function runs a command that must succeed, and
 * resolves with its output.
 */
export async function lqxOn(host: Machine): Promise<(words: string) => Promise<string>> {
  const run = async (command: string) => {
    const { code, output } = await host.sh(command, DEADLINE_MS)
    expect(code, `${command}: ${output}`).toBe(0)
    return output.trim()
  }
  await run(`echo '${PASSWORD}' | lqx login localhost --user admin --fingerprint ${host.fingerprint}`)
  return words => run(`lqx ${words}`)
}
