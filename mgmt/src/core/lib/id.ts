import { hash, randomUUIDv7 } from 'node:crypto'

/** Milliseconds and counter (12 bits) of the newest id. */
let lastTime = 0
let lastCount = 0

/**
 * A new resource id: UUID version 7. Ids of one process are sorted by creation, also within a millisecond and after the
 * clock was set back (RFC 9562, section 6.2, method 1).
 */
export function newId(): string {
  const id = randomUUIDv7()
  const time = Number.parseInt(id.slice(0, 8) + id.slice(9, 13), 16)
  if (time > lastTime) {
    lastTime = time
    // Start in the lower half, so that the counter has room in the same millisecond.
    lastCount = Number.parseInt(id.slice(15, 18), 16) >> 1
  } else if (lastCount < 0xfff) lastCount += 1
  else {
    lastTime += 1
    lastCount = 0
  }
  const hex = lastTime.toString(16).padStart(12, '0')
  return `${hex.slice(0, 8)}-${hex.slice(8)}-7${lastCount.toString(16).padStart(3, '0')}${id.slice(18)}`
}

/** A new id that sorts before `other`, which is one of `newId`. */
export function idBefore(other: string): string {
  const hex = (Number.parseInt(other.slice(0, 8) + other.slice(9, 13), 16) - 1).toString(16).padStart(12, '0')
  return `${hex.slice(0, 8)}-${hex.slice(8)}${randomUUIDv7().slice(13)}`
}

/** An id that all hosts and versions derive from the same name: UUID version 8 (RFC 9562, section 5.8). */
export function idFromName(name: string): string {
  const hex = hash('sha256', name)
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`
}
