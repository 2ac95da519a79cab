import { expect, it } from 'vitest'
import { read } from './bytes.rules.ts'

it.each([-512, 2 ** 62, Number.NaN])('a table at the position %d is empty, and is not requested', position => {
  expect(read(position, 16).next()).toMatchObject({ done: true, value: { length: 0 } })
})
