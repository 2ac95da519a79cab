import { randomUUID } from 'node:crypto'
import { WebSocket } from 'ws'
import type { ApiClient } from './api.ts'
import { until, within } from './wait.ts'

/** Of the test guest. */
const PROMPT = 'lqx> '
const PROMPT_MS = 3_000
/** For a prompt that is known to be on its way. */
const LATE_PROMPT_MS = 30_000
/** The test guest prints this whenever its lease arrives, also between two lines of a response. */
const NOTICE = /LQX-GUEST-ADDRESS \S+\r*\n/g

/** A VM's console over the API's WebSocket. All output is kept, so nothing is missed. */
export class ConsoleClient implements Disposable {
  private socket: WebSocket
  private readonly connect: () => WebSocket
  private received = Buffer.alloc(0)
  private closed: string | undefined
  /** The length of the output when the last line was typed. */
  private typedAt = 0

  private constructor(connect: () => WebSocket) {
    this.connect = connect
    this.socket = this.attach()
  }

  private attach(): WebSocket {
    const socket = this.connect()
    this.closed = undefined
    socket.on('message', (data: Buffer) => {
      this.received = Buffer.concat([this.received, data])
    })
    socket.on('close', (code, reason) => {
      this.closed = `closed with ${code} ${reason.toString()}`
    })
    socket.on('error', error => {
      this.closed = error.message
    })
    return socket
  }

  static async open(
    api: ApiClient,
    vmId: string,
    which: 'vnc' | 'serial',
    headers: Record<string, string> = {},
  ): Promise<ConsoleClient> {
    const url = `${api.url.replace(/^http/, 'ws')}/api/v1/vms/${vmId}/console/${which}`
    const client = new ConsoleClient(
      () =>
        new WebSocket(url, {
          agent: api.pinned.agent,
          headers: { origin: api.url, ...api.credentials(), ...headers },
        }),
    )
    await client.opened(which)
    return client
  }

  private async opened(which: string): Promise<void> {
    const opened = new Promise<void>((resolve, reject) => {
      this.socket.on('open', () => resolve())
      this.socket.on('error', reject)
    })
    await within(`the ${which} console opens`, 30_000, opened)
  }

  get isClosed(): boolean {
    return this.closed !== undefined
  }

  get bytes(): Buffer {
    return this.received
  }

  get text(): string {
    return this.received.toString('utf8')
  }

  /** Waits for a match in the output after character `from`. */
  async expect(pattern: RegExp, deadlineMs: number, from = 0): Promise<RegExpExecArray> {
    return await this.match(pattern, () => this.text.slice(from), deadlineMs)
  }

  private async match(pattern: RegExp, output: () => string, deadlineMs: number): Promise<RegExpExecArray> {
    const found = () => pattern.exec(output())
    return await until(`${pattern} on the console`, found, { deadlineMs, everyMs: 100 }).catch(cause => {
      const shown = `${output().slice(-600)} ${this.closed ?? ''}`
      throw new Error(`${pattern} did not come; the console shows: ${shown}`, { cause })
    })
  }

  private responseFrom(from: number): string {
    return this.text.slice(from).replace(NOTICE, '')
  }

  /**
   * Types a command at the guest's prompt and waits for its output. The prompt may still be on its way when the output of
   * the command before is there, and would end up in front of the response. Where something else was printed after it,
   * such as a message of the kernel, it is not waited for any longer.
   */
  async command(line: string, response: RegExp, deadlineMs = 60_000): Promise<RegExpExecArray> {
    const output = () => this.responseFrom(this.typedAt)
    const isLate = this.text.includes(PROMPT) && !output().includes(PROMPT)
    const wait = { deadlineMs: isLate ? Math.min(deadlineMs, LATE_PROMPT_MS) : PROMPT_MS, everyMs: 50 }
    await until('the prompt', () => output().endsWith(PROMPT), wait).catch(() => {})
    return await this.type(line, response, deadlineMs)
  }

  private async type(line: string, response: RegExp, deadlineMs: number): Promise<RegExpExecArray> {
    const from = this.text.length
    this.typedAt = from
    this.socket.send(Buffer.from(`${line}\r`))
    return await this.match(response, () => this.responseFrom(from), deadlineMs)
  }

  /**
   * Waits until the test guest shows its prompt. The console starts with earlier output, possibly of a previous boot.
   * So it sends a unique word, and waits for the reply followed by a prompt. A console that the service closed, because
   * libvirt was busy with the start, is reopened, as the browser does.
   */
  async prompt(deadlineMs: number): Promise<void> {
    // The same for all attempts, so that the late response of a slow guest counts.
    const word = randomUUID()
    const attempt = async () => {
      if (this.closed !== undefined) {
        this.socket = this.attach()
        await this.opened('serial')
      }
      return await this.type(`echo ${word}`, new RegExp(`\\n${word}\\s+${PROMPT}`), 3000)
    }
    await until('the guest is at its prompt', attempt, { deadlineMs })
    // Responses to the other attempts must not be taken for those to the next command.
    const last = randomUUID()
    await this.type(`echo ${last}`, new RegExp(`(\\n|${PROMPT})${last}\\s+${PROMPT}`), deadlineMs)
  }

  close(): void {
    this.socket.terminate()
  }

  [Symbol.dispose](): void {
    this.close()
  }
}
