import { randomBytes } from 'node:crypto'
import { addAbortSignal } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import type { Deadline } from './self-test.driver.ts'
import type { TestedVms } from './self-test.port.ts'

const KEPT_CHARACTERS = 16_384
const QUOTED_CHARACTERS = 300

/** Talks to the guest over its serial port. Each exchange connects anew, because reverts and migrations replace the port. */
export function guestSerial(vms: Pick<TestedVms, 'openConsole'>) {
  const exchange = async (vmId: string, request: string, token: string, { signal, timeoutMs }: Deadline) => {
    const late = AbortSignal.timeout(timeoutMs)
    const port = addAbortSignal(AbortSignal.any([signal, late]), await vms.openConsole(vmId, 'serial', signal))
    const pattern = new RegExp(`\\n${token} (.*)\\r*\\n`)
    let output = ''
    try {
      if (request !== '') port.write(`${token} ${request}\n`)
      for await (const bytes of port) {
        output = `${output.slice(-KEPT_CHARACTERS)}${bytes}`
        const [, response] = pattern.exec(output) ?? []
        if (response !== undefined) return response.trim()
      }
    } catch (error) {
      if (!late.aborted) throw error
    }
    const problem = late.aborted ? `did not respond within ${timeoutMs / 1000} s` : 'has stopped'
    const last = stripVTControlCharacters(output)
      .replace(/[^!-~]+/g, ' ')
      .trim()
      .slice(-QUOTED_CHARACTERS)
    throw new Error(`The guest ${problem}.${last && ` Its last output was: ${last}`}`)
  }
  return {
    /** Sends nothing, because a key press would stop the boot loader. */
    untilBooted: async (vmId: string, deadline: Deadline) => void (await exchange(vmId, '', 'self-test', deadline)),
    /** A new connection replays earlier output, so each request has its own token. */
    ask: (vmId: string, request: string, deadline: Deadline) =>
      exchange(vmId, request, randomBytes(4).toString('hex'), deadline),
  }
}
