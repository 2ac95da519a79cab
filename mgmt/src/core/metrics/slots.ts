/** Averages of several series in consecutive time slots. Unknown values are NaN, in and out. */
export class Slots {
  readonly count: number
  readonly #sums: Float64Array
  readonly #counts: Uint32Array

  constructor(count: number, series: number) {
    this.count = count
    this.#sums = new Float64Array(count * series)
    this.#counts = new Uint32Array(count * series)
  }

  add(slot: number, series: number, value: number): void {
    if (Number.isNaN(value) || slot < 0 || slot >= this.count) return
    const at = series * this.count + slot
    this.#sums[at] = (this.#sums[at] ?? 0) + value
    this.#counts[at] = (this.#counts[at] ?? 0) + 1
  }

  /** One series after the other, so that a later version can add some at the end. */
  averages(): Float32Array {
    const averages = new Float32Array(this.#sums.length)
    for (let at = 0; at < averages.length; at++) averages[at] = (this.#sums[at] ?? 0) / (this.#counts[at] ?? 0)
    return averages
  }
}

/** As they are stored. */
export function toBytes(averages: Float32Array): Buffer {
  return Buffer.from(averages.buffer, averages.byteOffset, averages.byteLength)
}

export function fromBytes(bytes: Uint8Array): Float32Array {
  return new Float32Array(new Uint8Array(bytes).buffer)
}
