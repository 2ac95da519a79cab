import { expect, it } from 'vitest'
import { Id } from '../api/common.schema.ts'
import { newId } from './id.ts'

it('creates unique UUIDs that sort by time', () => {
  const before = Date.now()
  const ids = Array.from({ length: 20_000 }, newId)
  expect(new Set(ids).size).toBe(ids.length)
  expect([...ids].sort()).toEqual(ids)
  for (const id of ids.slice(0, 100)) expect(Id.safeParse(id).success).toBe(true)
  const created = Number.parseInt(`${ids[0]}`.replace('-', '').slice(0, 12), 16)
  expect(created).toBeGreaterThanOrEqual(before)
})
