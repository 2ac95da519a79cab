import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { filesBelow } from '../../system/files/usage.ts'
import { clientError } from '../http/errors.ts'
import { openDatabase } from '../store/database.ts'
import { FULL, largestOf } from './space.rules.ts'
import { freeUpSpace } from './space.ts'

it('frees up only what can be done without', async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'lqx-space-'))
  const own = (names: string[]) => names.map(name => `lib/limiquantix/${name}`)
  const kept = [
    ...own(['host.db', 'host.db.damaged', 'serial/1.log', 'state.db.damaged']),
    'log/journal/1/system.journal',
  ]
  const dispensable = [
    ...own(['support/a b.tar.gz', 'update/staged/root', 'serial/1.log.0']),
    'log/journal/1/system@2.journal',
  ]
  for (const path of [...kept, ...dispensable].map(each => join(root.path, each))) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, '')
  }
  await freeUpSpace(root.path)
  expect((await filesBelow(root.path)).map(({ path }) => path).sort()).toEqual(kept)
})

it('names what takes the space', () => {
  const files = ['tmp/dump', 'log/journal/a', 'lib/limiquantix/serial/b'].map(path => ({ path, bytes: 1 }))
  expect(largestOf('/var', files)).toEqual([
    { name: 'logs', bytes: 2 },
    { name: '/var/tmp/dump', bytes: 1 },
  ])
})

it('tells a client that the partition is full', async () => {
  const db = openDatabase(':memory:', ['CREATE TABLE note (text)'])
  db.pragma('max_page_count = 2')
  const write = async () => db.exec('INSERT INTO note VALUES (zeroblob(100000))')
  expect(await write().catch(clientError)).toMatchObject({ status: 507, message: FULL })
  db.close()
})
