import type { Operation } from './store.ts'

/** Printable ASCII, so that byte order, JavaScript's and SQLite's are the same. */
const KEY = /^[\x21-\x7e]{1,1024}$/

/** Throws for operations that no store accepts. */
export function checkOperations(operations: readonly Operation[]): void {
  const seen = new Set<string>()
  for (const operation of operations) {
    if (!KEY.test(operation.key)) throw new TypeError(`not a key: ${JSON.stringify(operation.key)}`)
    if (seen.has(operation.key)) throw new TypeError(`${operation.key} occurs twice in one commit`)
    seen.add(operation.key)
    if (operation.op === 'put' && operation.value === undefined) throw new TypeError(`no value for ${operation.key}`)
  }
}

export const bytesOfValue = (value: unknown): number => Buffer.byteLength(JSON.stringify(value))

/** The size of the values that are written. */
export const bytesOf = (operations: readonly Operation[]): number =>
  operations.reduce((sum, each) => sum + (each.op === 'put' ? bytesOfValue(each.value) : 0), 0)
