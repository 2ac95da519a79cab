import type { Duplex } from 'node:stream'

/**
 * Carries a connection over a series of links, each of which may break at any byte. A frame is its type and a number.
 * Each end begins a link by confirming what it has received, and the other end repeats the rest.
 */

const FRAME = { data: 0, confirmation: 1, end: 2 }
const HEADER_BYTES = 9
const CONFIRM_BYTES = 256 * 1024
/** More than the buffers of a link hold. It only limits a peer that does not confirm. */
const MAX_UNCONFIRMED_BYTES = 64 * 1024 ** 2

function headerOf(type: number, value: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES, type)
  header.writeDoubleBE(value, 1)
  return header
}

export class Resumable {
  readonly #local: Duplex
  readonly #unconfirmed: Buffer[] = []
  readonly #peerEnd = Promise.withResolvers<void>()
  readonly #bytes = { sent: 0, confirmed: 0, received: 0, reported: 0 }
  #link: Duplex | undefined
  /** The link, once the peer has said where to continue. */
  #output: Duplex | undefined
  #isClosed = false

  /** `local` never sees a link break. It is not ended here either: see `peerEnded`. */
  constructor(local: Duplex) {
    this.#local = local.pause()
    local.on('error', () => local.destroy())
    local.on('data', (chunk: Buffer) => {
      this.#unconfirmed.push(chunk)
      this.#bytes.sent += chunk.length
      this.#send(chunk)
      this.#regulate()
    })
    local.on('drain', () => this.#link?.resume())
    local.once('close', () => {
      this.#isClosed = true
      this.#output?.write(headerOf(FRAME.end, 0))
      this.#link?.resume()
    })
  }

  /** Resolves when the connection at the other end has closed, and all its bytes were written to this one. */
  get peerEnded(): Promise<void> {
    return this.#peerEnd.promise
  }

  /** Replaces the link. */
  attach(link: Duplex): void {
    this.#link?.destroy()
    this.#link = link
    this.#output = undefined
    let [header, dataBytes] = [Buffer.alloc(0), 0]
    link.on('data', (chunk: Buffer) => {
      for (let rest = chunk; rest.length > 0 && !link.destroyed;) {
        const piece = rest.subarray(0, dataBytes || HEADER_BYTES - header.length)
        rest = rest.subarray(piece.length)
        if (dataBytes > 0) {
          dataBytes -= piece.length
          this.#deliver(link, piece)
          continue
        }
        header = Buffer.concat([header, piece])
        if (header.length < HEADER_BYTES) return
        const [type, value] = [header[0], header.readDoubleBE(1)]
        header = Buffer.alloc(0)
        if (type === FRAME.data) dataBytes = value
        else if (type === FRAME.end) this.#peerEnd.resolve()
        else this.#takeConfirmation(link, value)
      }
    })
    link.on('drain', () => this.#regulate())
    for (const event of ['error', 'end']) link.on(event, () => link.destroy())
    this.#confirm(link)
    this.#regulate()
    link.resume()
  }

  #send(chunk: Buffer): void {
    this.#output?.write(headerOf(FRAME.data, chunk.length))
    this.#output?.write(chunk)
  }

  #regulate(): void {
    const isReady = this.#output?.writable === true && !this.#output.writableNeedDrain
    if (isReady && this.#bytes.sent - this.#bytes.confirmed < MAX_UNCONFIRMED_BYTES) this.#local.resume()
    else this.#local.pause()
  }

  #deliver(link: Duplex, piece: Buffer): void {
    this.#bytes.received += piece.length
    if (this.#local.writable && !this.#local.write(piece)) link.pause()
    if (this.#bytes.received - this.#bytes.reported >= CONFIRM_BYTES) this.#confirm(link)
  }

  #confirm(link: Duplex): void {
    this.#bytes.reported = this.#bytes.received
    link.write(headerOf(FRAME.confirmation, this.#bytes.received))
  }

  #takeConfirmation(link: Duplex, total: number): void {
    const bytes = this.#bytes
    if (!Number.isInteger(total) || total < bytes.confirmed || total > bytes.sent) return void link.destroy()
    while (bytes.confirmed < total) {
      const first = this.#unconfirmed.shift() ?? Buffer.alloc(0)
      const taken = Math.min(first.length, total - bytes.confirmed)
      if (taken < first.length) this.#unconfirmed.unshift(first.subarray(taken))
      bytes.confirmed += taken
    }
    if (this.#output === undefined) {
      this.#output = link
      for (const chunk of this.#unconfirmed) this.#send(chunk)
      if (this.#isClosed) link.write(headerOf(FRAME.end, 0))
    }
    this.#regulate()
  }
}
