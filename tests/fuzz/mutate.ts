import type { Random } from '../../mgmt/src/testing/simulation/random.ts'

/** Changes valid samples at random. Pure: the same generator gives the same input. */

/** No input is larger than a request can be. */
const MAX_INPUT_BYTES = 1024 * 1024

const NUMBERS = [0, 1, 2, 127, 128, 255, 511, 512, 513, 4096, 65_535, 65_536, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1]
const WORDS = [
  ...['', '0', '-1', '0.5', '1e308', '1e999', 'NaN', '0x10', '4294967296', '9007199254740993', '9'.repeat(400)],
  ...['__proto__', 'constructor', 'toString', 'null', 'true', '%', '%zz', '|ff', '../..', '/', '\\', '\0', '\r', '\t'],
  ...['"', "'", '<', '>', '</', '&', '&#0;', '&#x110000;', '<!--', '<![CDATA[', '<!DOCTYPE a [<!ENTITY b "c">]>'],
  ...[
    '[',
    '{',
    ':',
    ',',
    '=',
    ';',
    '#',
    ' ',
    '- ',
    '? ',
    '&a ',
    '*a',
    '<<: ',
    '!!binary ',
    '---\n',
    '\xff\xfe',
    '\xc3',
  ],
]
const TOKEN = /[\w.-]+|./gs

const oneOf = <T>(random: Random, choices: readonly T[]) => random.pick(choices) as T
/** Small numbers are as likely as large ones. */
const upTo = (random: Random, limit: number) => Math.floor(limit ** (random.below(1024) / 1024))

type Mutation = (bytes: Buffer, random: Random, other: Buffer) => Buffer

/** Binary samples are mostly zeros, so a position is usually near a byte that is in use. */
function positionIn(bytes: Buffer, random: Random): number {
  let at = random.below(bytes.length)
  for (let attempt = random.below(4) * 200; attempt > 0 && bytes[at] === 0; attempt--) at = random.below(bytes.length)
  return Math.max(0, Math.min(bytes.length - 1, at - 8 + random.below(17)))
}

const replaced = (bytes: Buffer, at: number, length: number, insert: Buffer) =>
  Buffer.concat([bytes.subarray(0, at), insert, bytes.subarray(at + length)])

const overwrite =
  (patch: (random: Random, bytes: Buffer, other: Buffer) => Buffer): Mutation =>
  (bytes, random, other) => {
    const insert = patch(random, bytes, other)
    const at = positionIn(bytes, random)
    return replaced(bytes, random.oneIn(2) ? at : at - (at % Math.max(1, insert.length)), insert.length, insert)
  }

function integer(random: Random, { length }: Buffer): Buffer {
  const bytes = Buffer.alloc(8)
  const value = oneOf(random, [...NUMBERS, length, length >> 9, upTo(random, 2 ** 32), 2 ** 53, -1])
  bytes.writeBigInt64LE(BigInt(value))
  const cut = bytes.subarray(0, oneOf(random, [1, 2, 4, 4, 8]))
  return random.oneIn(2) ? cut : cut.reverse()
}

function partOf(bytes: Buffer, random: Random): Buffer {
  const at = positionIn(bytes, random)
  return bytes.subarray(at, at + upTo(random, 4096))
}

const truncate: Mutation = (bytes, random) => bytes.subarray(0, positionIn(bytes, random))

/** These keep the offsets of a binary format. */
const IN_PLACE: Mutation[] = [
  overwrite(integer),
  overwrite(integer),
  overwrite(random => Buffer.of(random.below(256))),
  overwrite(random => Buffer.from(oneOf(random, WORDS), 'latin1')),
  overwrite((random, _, other) => partOf(other, random)),
]

const ANYWHERE: Mutation[] = [
  truncate,
  (bytes, random) => replaced(bytes, positionIn(bytes, random), upTo(random, 1024), Buffer.alloc(0)),
  (bytes, random, other) => replaced(bytes, positionIn(bytes, random), 0, partOf(other, random)),
]

/** Replaces a few words or lines with what `change` makes of them. */
const inText =
  (split: (text: string) => string[], change: (old: string, random: Random, others: string[]) => string): Mutation =>
  (bytes, random, other) => {
    const parts = split(bytes.toString('latin1'))
    const at = random.below(parts.length)
    const old = parts.splice(at, upTo(random, 4)).join('')
    parts.splice(at, 0, change(old, random, split(other.toString('latin1'))))
    return Buffer.from(parts.join(''), 'latin1')
  }

const words = (text: string) => text.match(TOKEN) ?? []
const lines = (text: string) => text.split(/(?<=\n)/)

/** Long runs find regular expressions that backtrack, deep recursion, and loops within loops. */
function repeated(text: string, random: Random): string {
  const count = upTo(random, MAX_INPUT_BYTES / (text.length + 4) / (random.oneIn(10) ? 1 : 256))
  if (random.oneIn(2)) return text.repeat(count)
  return Array.from({ length: count }, (_, index) => text.replace(/\d+/, String(index))).join('')
}

const TEXT: Mutation[] = [
  inText(words, (_, random) => oneOf(random, WORDS)),
  inText(words, (old, random) => old + oneOf(random, WORDS)),
  inText(words, (old, random, others) => oneOf(random, others) ?? old),
  inText(words, repeated),
  inText(words, (old, random) => repeated(oneOf(random, WORDS), random) + old),
  inText(lines, (old, random) => old.replace(/\d+/g, each => (random.oneIn(2) ? each : oneOf(random, WORDS)))),
  inText(lines, (old, random) => old.replace(/\d+/g, each => String(oneOf(random, [each, ...NUMBERS])))),
  inText(lines, (old, random, others) => old + (oneOf(random, others) ?? '')),
  inText(lines, () => ''),
  inText(lines, repeated),
]

const MUTATIONS = {
  text: [...TEXT, ...TEXT, ...ANYWHERE],
  binary: [...IN_PLACE, ...IN_PLACE, ...IN_PLACE, ...IN_PLACE, ...ANYWHERE],
}

/** One of the samples, with up to eight changes. */
export function mutated(samples: readonly Buffer[], kind: keyof typeof MUTATIONS, random: Random): Buffer {
  let bytes: Buffer = Buffer.from(oneOf(random, samples))
  for (let left = upTo(random, 9); left > 0; left--)
    bytes = oneOf(random, MUTATIONS[kind])(bytes, random, oneOf(random, samples)).subarray(0, MAX_INPUT_BYTES)
  return bytes
}
