import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { exchangeableStore } from '../../core/store/exchangeable.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { openLocalMember } from './local-member.ts'
import { membershipFiles } from './membership.ts'

let directory: string
const nothing = async () => {}
const voter = { start: nothing, setAddresses: nothing, stop: nothing, erase: nothing, hasData: () => false }
const log = pino({ level: 'silent' })

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-membership-'))
})
afterEach(() => rm(directory, { recursive: true }))

const open = async () => {
  const hostStore = openSqliteStore(':memory:')
  const files = membershipFiles(directory)
  const options = { files, hostId: newId(), addresses: [], hostStore, voter, votesAlone: true, log }
  return await openLocalMember({ ...options, store: exchangeableStore(hostStore) })
}

test('a temporarily unreadable file does not remove the host from its cluster', async () => {
  const files = membershipFiles(directory)
  // Reading a directory fails like a disk with errors: the content stays unknown.
  await mkdir(files.membership, { recursive: true })
  await expect(open()).rejects.toMatchObject({ code: 'EISDIR' })
  expect([existsSync(files.membership), existsSync(files.damaged)]).toEqual([true, false])
})

test('a readable file without valid content does, and is kept', async () => {
  const files = membershipFiles(directory)
  await mkdir(files.directory, { recursive: true })
  await writeFile(files.membership, '{ "format": 1,')
  expect((await open()).isCutOff()).toBe(true)
  expect(existsSync(files.damaged)).toBe(true)
})
