import { setImmediate as turn } from 'node:timers/promises'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { openDatabase } from './database.ts'
import { history } from './history.ts'
import { STATE_MIGRATIONS } from './sqlite.migrations.ts'
import { statements } from './sqlite.sql.ts'
import { CompactedError } from './store.ts'

const KEEP = 8

function open() {
  const db = openDatabase(':memory:', STATE_MIGRATIONS)
  const sql = statements(db)
  const closed = new AbortController()
  const { watch, advance } = history(sql, closed.signal)
  const write = (key: string) => sql.commitAll([{ operations: [{ op: 'put', key, value: 1 }], conditions: [] }], KEEP)
  write('/first')
  return {
    sql,
    write,
    advance,
    /** The next change of a watch, which is waiting for it. */
    async waitFor(prefix: string) {
      const next = watch(prefix, sql.revision(), closed.signal)[Symbol.asyncIterator]().next()
      await turn()
      return { next }
    },
    close() {
      closed.abort()
      db.close()
    },
  }
}

let t: ReturnType<typeof open>
beforeEach(() => {
  t = open()
})
afterEach(() => t.close())

it('skips commits that do not concern a watch, also beyond the kept history', async () => {
  const { next } = await t.waitFor('/a/')
  const reads = vi.spyOn(t.sql, 'changes')
  for (let index = 0; index < 3 * KEEP; index++) {
    t.write('/b/1')
    t.advance()
    await turn()
  }
  expect(reads).not.toHaveBeenCalled()
  t.write('/a/1')
  t.advance()
  expect((await next).value).toMatchObject({ key: '/a/1', revision: 3 * KEEP + 2 })
})

it('does not skip a change when another commit follows before the watch runs', async () => {
  const { next } = await t.waitFor('/a/')
  for (const key of ['/b/1', '/a/1', '/b/2']) {
    t.write(key)
    t.advance()
  }
  expect((await next).value).toMatchObject({ key: '/a/1' })
})

it('reports to a waiting watch that the history was deleted', async () => {
  const { next } = await t.waitFor('/a/')
  t.sql.advance(100)
  t.advance()
  await expect(next).rejects.toThrow(CompactedError)
})

it('reports a failure of the database to the watch, not to the commit', async () => {
  const { next } = await t.waitFor('/a/')
  vi.spyOn(t.sql, 'revision').mockImplementation(() => {
    throw new Error('disk I/O error')
  })
  t.advance()
  await expect(next).rejects.toThrow('disk I/O error')
})
