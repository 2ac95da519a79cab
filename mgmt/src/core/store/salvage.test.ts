import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { isSoundDatabase } from './damage.ts'
import { openDatabase } from './database.ts'
import { salvageStore } from './salvage.ts'
import { openSqliteStore } from './sqlite.ts'

const PAGE = 4096

it.each(['new', 'vacuumed'])('whichever page a %s store loses, it is rebuilt whole or left as it is', async layout => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'lqx-salvage-'))
  const path = join(directory.path, 'state.db')
  const store = openSqliteStore(path)
  await store.commit(
    Array.from({ length: 20 }, (_, at) => ({ op: 'put', key: `/v1/a/${at}`, value: 'x'.repeat(at * 70) })),
  )
  const records = await store.list('/')
  await store.close()
  if (layout === 'vacuumed') openDatabase(path, []).exec('VACUUM').close()
  const intact = readFileSync(path)

  const outcomes = []
  for (let at = 0; at < intact.length; at += PAGE) {
    const damaged = Buffer.from(intact).fill(0, at, at + PAGE)
    writeFileSync(path, damaged)
    const isRebuilt = salvageStore(path)
    outcomes.push(isRebuilt)
    expect(readFileSync(isRebuilt ? `${path}.damaged` : path).equals(damaged)).toBe(true)
    if (!isRebuilt) continue
    expect(isSoundDatabase(path)).toBe(true)
    const rebuilt = openSqliteStore(path)
    expect(await rebuilt.list('/')).toEqual(records)
    await rebuilt.close()
  }
  // The first page is the header, and the second one the root of the records.
  expect(outcomes.slice(0, 2)).toEqual([true, false])
})
