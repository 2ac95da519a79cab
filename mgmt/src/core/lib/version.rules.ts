/** Separators in systemd's order; any other character counts as newer. */
const RANK: Readonly<Record<string, number>> = { '~': 0, '': 1, '-': 2, '^': 3, '.': 4 }
const IDENTIFIER = 5
const rank = (character: string): number => RANK[character] ?? IDENTIFIER

/**
 * Compares versions like systemd-boot (UAPI.10, "Version Format Specification"): negative when `a` is older than `b`, 0
 * when they are equal. `1.0~rc1` is older than `1.0`.
 */
export function compareVersions(a: string, b: string): number {
  let [left, right] = [a, b]
  for (;;) {
    left = left.replace(/^[^A-Za-z0-9~^.-]+/, '')
    right = right.replace(/^[^A-Za-z0-9~^.-]+/, '')
    const [first, other] = [left.charAt(0), right.charAt(0)]
    const order = rank(first) - rank(other)
    if (order !== 0) return order
    if (first === '') return 0
    if (rank(first) < IDENTIFIER) {
      left = left.slice(1)
      right = right.slice(1)
      continue
    }
    const isNumber = /\d/.test(first) || /\d/.test(other)
    const run = isNumber ? /^\d*/ : /^[A-Za-z]*/
    const [x, y] = [run.exec(left)?.[0] ?? '', run.exec(right)?.[0] ?? '']
    const difference = isNumber ? compareNumbers(x, y) : compareIdentifiers(x, y)
    if (difference !== 0) return difference
    left = left.slice(x.length)
    right = right.slice(y.length)
  }
}

const compareIdentifiers = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** Identifiers that are not numbers are older. */
const compareNumbers = (a: string, b: string): number =>
  a === '' || b === '' ? Number(a !== '') - Number(b !== '') : Number(a) - Number(b)
