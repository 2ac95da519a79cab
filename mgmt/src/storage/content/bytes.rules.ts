/**
 * Numbers and text in a part of a file. Values beyond the end of the file are 0 or empty, so that truncated files need
 * no special handling.
 */
export class Bytes {
  readonly #raw: Uint8Array

  constructor(raw: Uint8Array) {
    this.#raw = raw
  }

  get length(): number {
    return this.#raw.length
  }

  get raw(): Uint8Array {
    return this.#raw
  }

  #number(at: number, length: number, order: 'little' | 'big'): bigint {
    const digits = Array.from({ length }, (_, index) => BigInt(this.#raw[at + index] ?? 0))
    if (order === 'little') digits.reverse()
    return digits.reduce((value, byte) => value * 256n + byte, 0n)
  }

  u8 = (at: number): number => this.#raw[at] ?? 0
  u16le = (at: number): number => Number(this.#number(at, 2, 'little'))
  u32le = (at: number): number => Number(this.#number(at, 4, 'little'))
  u64le = (at: number): bigint => this.#number(at, 8, 'little')
  u32be = (at: number): number => Number(this.#number(at, 4, 'big'))
  u64be = (at: number): bigint => this.#number(at, 8, 'big')

  /** One character per byte (Latin-1). */
  text = (at: number, length: number): string => String.fromCharCode(...this.#raw.subarray(at, at + length))

  /** True when `mark`, one character per byte, is at this position. */
  has = (at: number, mark: string): boolean => this.text(at, mark.length) === mark

  /** True when any byte in this range is not 0. */
  isUsed = (from: number, to: number): boolean => this.#raw.subarray(from, to).some(byte => byte !== 0)
}

/** A part of a file to read. */
export interface Part {
  position: number
  length: number
}

/**
 * An inspection of a file that requests the parts it needs. It does not depend on how they are read, so the browser and
 * the service share it; `inspection.ts` runs it.
 */
export type Inspection<T> = Generator<Part, T, Uint8Array>

/** Beyond the end of any file. Reading fails at positions that are not exact integers. */
const MAX_POSITION = 2 ** 52

/** Requests a part; a part beyond the end of the file is shorter, and one before its beginning is empty. */
export function* read(position: number, length: number): Inspection<Bytes> {
  return new Bytes(position >= 0 && position <= MAX_POSITION ? yield { position, length } : new Uint8Array())
}

/** Runs an inspection on a file that lies within the inspected one. */
export function* within<T>(file: { position: number; sizeBytes: number }, inspection: Inspection<T>): Inspection<T> {
  let step = inspection.next()
  while (!step.done) {
    const length = Math.min(step.value.length, file.sizeBytes - step.value.position)
    step = inspection.next(
      length > 0 ? yield { position: file.position + step.value.position, length } : new Uint8Array(),
    )
  }
  return step.value
}
