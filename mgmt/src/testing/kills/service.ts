import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { start } from '../../system/exec.ts'
import type { ServiceRequest, ServiceResponse, Start } from './host.child.ts'

/** Lines of the log that a failure prints. */
const LOG_LINES = 40

/** A service in a process of its own. It ends together with the programs that it has started. */
export class MortalService {
  private readonly child: ReturnType<typeof start>
  private readonly ended: Promise<unknown>
  private readonly lines: AsyncIterator<string>
  readonly log: string[] = []

  /** `program` is the packed `host.child.ts`, `home` the directory with the state of the host. */
  constructor(program: string, home: string, env: Record<string, string>, how: Start = {}) {
    const args = [process.execPath, program, home, JSON.stringify(how)]
    this.child = start('setsid', args, { signal: new AbortController().signal, env: { ...env, TMPDIR: home } })
    this.ended = once(this.child, 'close')
    this.child.stderr.on('data', chunk => this.note(String(chunk)))
    this.lines = createInterface(this.child.stdout)[Symbol.asyncIterator]()
  }

  private note(line: string) {
    this.log.push(line)
    if (this.log.length > LOG_LINES) this.log.shift()
  }

  /** The next response; undefined when it dies before. */
  async response(): Promise<ServiceResponse | undefined> {
    for (;;) {
      const { value, done } = await this.lines.next()
      if (done) return undefined
      if (!value.startsWith('@')) this.note(value)
      else {
        const response: ServiceResponse = JSON.parse(value.slice(1))
        if (response.error !== undefined) throw new Error(response.error)
        return response
      }
    }
  }

  async request(request: ServiceRequest): Promise<ServiceResponse | undefined> {
    this.child.stdin.write(`${JSON.stringify(request)}\n`)
    return await this.response()
  }

  async kill(): Promise<void> {
    const { pid, exitCode, signalCode } = this.child
    if (pid !== undefined && exitCode === null && signalCode === null) {
      try {
        process.kill(-pid, 'SIGKILL')
      } catch {
        // It has just ended.
      }
    }
    await this.ended
  }
}
