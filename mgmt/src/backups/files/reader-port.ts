import { connect, type Socket } from 'node:net'
import { ApiError } from '../../core/api/errors.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { Receiver } from '../../system/nbd/wire.ts'
import { shownName } from './names.rules.ts'

const HEADER_BYTES = 16
const MAX_PIECE_BYTES = 4 * 1024 ** 2
/** For the boot, and for each piece: an archive of small files on a distant target grows slowly. */
const RESPONSE_MS = 600_000
const NUL = Buffer.of(0)

function failureIn(errors: Buffer): ApiError {
  const reason = shownName(Buffer.from(errors.toString().trim().split(': ').at(-1) ?? '')).slice(0, 100)
  if (/^(No such file|Not a directory|File name too long)/.test(reason))
    return new ApiError('not_found', 'The backup has no such file or folder.')
  if (reason.startsWith('Too many levels'))
    return new ApiError('invalid_request', 'This path leads through a link. Open the target of the link instead.')
  return new ApiError('unavailable', `The backup cannot be read (${reason}). Verify the target, or use another backup.`)
}

/** A connection to the reader's VM, for one request at a time. Its `init` describes the protocol. */
export class ReaderPort {
  readonly closed: Promise<void>
  readonly #socket: Socket
  readonly #receiver: Receiver

  constructor(path: string) {
    this.#socket = connect(path)
    this.#receiver = new Receiver(this.#socket)
    this.#socket.on('data', (bytes: Buffer) => this.#receiver.feed(bytes))
    this.closed = new Promise(resolve => this.#socket.once('close', () => resolve()))
  }

  async greeted(): Promise<void> {
    await this.#response()
  }

  close(): void {
    this.#socket.destroy()
  }

  /** The output of a request. The next piece is only asked for when this one has been taken. */
  async *run(verb: string, fileSystem = '', path: Buffer = Buffer.alloc(0)): AsyncGenerator<Buffer> {
    let response = await this.#ask(verb, fileSystem, path)
    try {
      for (; response.status === 'more'; response = await this.#ask('next')) yield response.data
    } finally {
      if (response.status === 'more' && !this.#socket.destroyed) await this.#ask('stop')
    }
    if (response.status === 'fail') throw failureIn(response.data)
    yield response.data
  }

  #ask(verb: string, fileSystem = '', path: Buffer = Buffer.alloc(0)) {
    this.#socket.write(Buffer.concat([Buffer.from(`${verb}\0${fileSystem}\0`), path, NUL]))
    return this.#response()
  }

  async #response(): Promise<{ status: string; data: Buffer }> {
    const receive = async () => {
      const header = (await this.#receiver.take(HEADER_BYTES)).toString('latin1')
      const [, status, length] = /^(more|done|fail) +(\d+)\n$/.exec(header) ?? []
      if (status === undefined || Number(length) > MAX_PIECE_BYTES) throw new Error('invalid response')
      return { status, data: await this.#receiver.take(Number(length)) }
    }
    try {
      return await withDeadline(receive(), RESPONSE_MS, 'no response')
    } catch (cause) {
      this.close()
      throw new ApiError('unavailable', 'The VM that reads the backup has stopped. Open the backup again.', { cause })
    }
  }
}
