import { expect, test } from 'vitest'
import { parseBandwidth } from './bandwidth.ts'

test.each([
  [' ', undefined],
  ['0', 0],
  [' 100 ', 100],
  ['12.5', 12.5],
  ['12,5', 12.5],
  ['1,000', null],
  ['0.001', null],
  ['-1', null],
  ['fast', null],
])('the bandwidth "%s" is %s', (text, limit) => expect(parseBandwidth(text)).toBe(limit))
