import { randomBytes } from 'node:crypto'
import { start } from '../exec.ts'
import { failureIn, VirshError } from './virsh-error.ts'
import { type Frame, frameReply } from './virsh-frame.ts'
import { checkWord, quoteArgument } from './virsh-quote.ts'

/** A command of virsh with its options (`['--all']`) and arguments. */
export interface VirshCommand {
  name: string
  /** Constants from our source, never external data. */
  options?: readonly string[]
  /** Any values; they are quoted for virsh's parser. */
  args?: readonly string[]
  /** Further commands in the same round trip; the outputs are separated by NUL. All fail when one does. */
  and?: readonly Omit<VirshCommand, 'and'>[]
}

const lineOf = ({ name, options = [], args = [] }: VirshCommand): string =>
  [...[name, ...options].map(checkWord), ...args.map(quoteArgument)].join(' ')

interface Running {
  frame: Frame
  resolve(stdout: string): void
  reject(error: VirshError): void
}

const PROMPT = 'virsh # '

/**
 * A `virsh -q` process that runs commands from standard input, one at a time: 0.6 ms each instead of 16 ms for a
 * process of its own. The reply of a command ends with a random marker on both output streams; everything between two
 * markers belongs to the later command. virsh reports every failure as `error: …` on standard error and prints nothing
 * else there, so success and failure are certain. A session ends permanently when virsh exits, when a command times out
 * (its reply could still arrive later), or when the connection to libvirt is lost. The owner then opens a new one.
 */
export class VirshSession {
  readonly #child: ReturnType<typeof start>
  readonly #end = new AbortController()
  readonly #nonce = randomBytes(9).toString('hex')
  #count = 0
  #stdout = ''
  #stderr = ''
  #running: Running | undefined
  #ended = false
  readonly #onEnd: () => void

  /** `onEnd` is called once, when the session accepts no more commands. */
  constructor(uri: string, onEnd: () => void) {
    this.#onEnd = onEnd
    // Each command has a time limit, so an idle session need not check every few seconds whether libvirtd is there.
    // INPUTRC and TERM disable readline's key bindings and escape sequences.
    this.#child = start('virsh', ['--quiet', '--keepalive-interval', '0', '--connect', uri], {
      signal: this.#end.signal,
      env: { INPUTRC: '/dev/null', TERM: 'dumb', VIRSH_HISTSIZE: '0' },
    })
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#stdout += text
      this.#readReply()
    })
    this.#child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr += text
      this.#readReply()
    })
    const ended = (cause?: unknown) => {
      this.end()
      this.#fail(new VirshError('session', this.#stderr.trim() || 'virsh ended', true, cause))
    }
    this.#child.on('error', ended)
    this.#child.on('close', () => ended())
  }

  /** True when it is waiting for a command. */
  get idle(): boolean {
    return !this.#ended && this.#running === undefined
  }

  /** Runs one command and returns its output. The session has to be idle. */
  async run(command: VirshCommand, timeoutMs: number): Promise<string> {
    if (!this.idle) throw new TypeError('this virsh session is busy')
    const frame = frameReply(`${this.#nonce}${++this.#count}`)
    const line = [command, ...(command.and ?? [])].map(lineOf).join(`; echo ${frame.next}; `)
    // Earlier output, for example a notice about libvirtd, does not belong to this command.
    this.#stdout = ''
    this.#stderr = ''
    const { promise, resolve, reject } = Promise.withResolvers<string>()
    this.#running = { frame, resolve, reject }
    this.#child.stdin.write(`echo ${frame.begin}; ${line}\necho ${frame.end}; echo --err ${frame.end}\n`)
    const timer = setTimeout(() => {
      this.#fail(new VirshError(command.name, `no response within ${timeoutMs} ms`, true))
      this.end()
    }, timeoutMs)
    try {
      return await promise
    } catch (error) {
      if (error instanceof VirshError) throw error.of(command.name)
      throw error
    } finally {
      clearTimeout(timer)
    }
  }

  end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#end.abort()
    this.#onEnd()
  }

  #readReply(): void {
    const running = this.#running
    if (running === undefined) return
    const reply = running.frame.read(this.#stdout, this.#stderr, PROMPT)
    if (reply === undefined) return
    this.#running = undefined
    const failure = failureIn(reply.stderr)
    if (failure?.disconnected) this.end()
    if (failure === undefined) running.resolve(reply.stdout)
    else running.reject(failure)
  }

  #fail(error: VirshError): void {
    const running = this.#running
    this.#running = undefined
    running?.reject(error)
  }
}
