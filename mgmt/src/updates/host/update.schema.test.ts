import { expect, it } from 'vitest'
import { UpdateFetchRequest } from './update.schema.ts'

it.each([
  ['https://updates.example/limiquantix.lqxupdate?from=a@b', true],
  ['http://192.0.2.1:8000/', true],
  ['https://bob:secret@updates.example/', false],
  ['https://bob@updates.example/', false],
  ['https://:secret@updates.example/', false],
  ['ftp://updates.example/', false],
  ['updates', false],
])('the address %s: %s', (url, isTaken) => {
  expect(UpdateFetchRequest.safeParse({ url }).success).toBe(isTaken)
})
