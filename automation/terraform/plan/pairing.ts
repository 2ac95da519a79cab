import { type Field, isAbsent, type Values } from '../../resources/model.ts'
import { same } from './compare.ts'

/** An item with another value in one of these is another item. */
const FIXED = ['volumeId', 'mac']
export const IDENTIFYING = [...FIXED, 'name']

const folded = (value: unknown) => String(value).toLowerCase()

/** For each wanted item of a list, the index of the existing item that it describes. Lists shift, so position comes last. */
export function pairItems(
  { fields = [], stable }: Field,
  wanted: Values[],
  existing: Values[],
): (number | undefined)[] {
  const bothHave = (a: Values, b: Values, key: string) => !isAbsent(a[key]) && !isAbsent(b[key])
  const agree = (a: Values, b: Values, key: string) => bothHave(a, b, key) && folded(a[key]) === folded(b[key])
  const conflict = (a: Values, b: Values, keys: string[]) => keys.some(key => bothHave(a, b, key) && !agree(a, b, key))
  const rules: ((a: Values, b: Values) => boolean)[] = [
    (a, b) => FIXED.some(key => agree(a, b, key)),
    (a, b) => agree(a, b, 'name') && !conflict(a, b, FIXED),
    // Two disks of the same size are not the same disk.
    (a, b) => !stable && fields.every(each => isAbsent(a[each.key]) || same(each, a[each.key], b[each.key])),
    (a, b) => !conflict(a, b, IDENTIFYING),
  ]
  const pairs: (number | undefined)[] = wanted.map(() => undefined)
  for (const rule of rules) {
    for (const [index, item] of wanted.entries()) {
      const found = existing.findIndex((other, at) => !pairs.includes(at) && rule(item, other))
      if (found >= 0) pairs[index] ??= found
    }
  }
  return pairs
}
