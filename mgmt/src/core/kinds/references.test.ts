import { afterEach, beforeEach, expect, it } from 'vitest'
import { z } from 'zod'
import { type TestCore, testCore } from '../../testing/core.ts'
import { fixedLevel } from '../../testing/level.ts'
import { defineKind } from './declarations.ts'
import { openKind } from './kind-store.ts'

/** Rules that span several records, when two hosts write at the same time. */

const common = {
  permissions: { read: 'vms:read', write: 'vms:write' },
  scope: 'shared',
  restore: 'preselected',
} as const
const Empty = z.strictObject({})
const ownedShelves = defineKind({ ...common, name: 'shelves', noun: 'shelf', scope: 'owner', config: Empty })
const shelves = defineKind({ ...common, name: 'shelves', noun: 'shelf', key: 'open-shelves/', config: Empty })
const books = defineKind({
  ...common,
  name: 'books',
  noun: 'book',
  since: 5,
  config: z.strictObject({ shelfId: z.string() }),
  references: { shelfId: { to: 'shelves', ids: config => [config.shelfId] } },
})

let alpha: TestCore
let bravo: TestCore
beforeEach(() => {
  alpha = testCore()
  bravo = testCore(alpha.store)
})
afterEach(async () => {
  await bravo.close()
  await alpha.close()
})

/** Alpha, whose first commit is overtaken by `other`. */
function overtakenBy(other: () => Promise<unknown>): TestCore {
  let overtaking: Promise<unknown> | undefined
  const commit: TestCore['store']['commit'] = async (...args) => {
    overtaking ??= other()
    await overtaking
    return await alpha.store.commit(...args)
  }
  return { ...alpha, store: { ...alpha.store, commit } }
}
const shelf = (core: TestCore, name = 'top') => openKind(core, shelves).create({ name, config: {} })
const ownedShelf = (core: TestCore, name = 'top') =>
  openKind(core, ownedShelves).create({ name, config: {}, phase: 'ready', hostId: core.hostId })
const book = (core: TestCore, shelfId: string) => openKind(core, books).create({ name: 'atlas', config: { shelfId } })

it.each([
  ['both without an owner', shelf, shelf],
  ['the first with an owner', ownedShelf, shelf],
  ['the second with an owner', shelf, ownedShelf],
])('only one of two resources gets a name: %s', async (_, first, second) => {
  const late = overtakenBy(() => first(bravo, 'Top'))
  await expect(second(late)).rejects.toMatchObject({ code: 'name_taken' })
})

it('a resource is not deleted when a reference to it was added in the meantime', async () => {
  const { id } = await shelf(alpha)
  const late = overtakenBy(() => book(bravo, id))
  await expect(openKind(late, shelves).delete(id)).rejects.toMatchObject({
    code: 'in_use',
    message: '"top" is used by the book "atlas". Remove it there first.',
  })
})

it('no reference is added to a resource that was deleted in the meantime, or is being deleted', async () => {
  const [open, owned] = [await shelf(alpha), await ownedShelf(bravo, 'own')]
  const refused = { code: 'invalid_request', details: { field: 'shelfId' } }
  const afterDeletion = overtakenBy(() => openKind(bravo, shelves).delete(open.id))
  await expect(book(afterDeletion, open.id)).rejects.toMatchObject(refused)
  const duringDeletion = overtakenBy(() => openKind(bravo, ownedShelves).update(owned.id, { phase: 'deleting' }))
  await expect(book(duringDeletion, owned.id)).rejects.toMatchObject(refused)
})

it('many resources can be created at once', async () => {
  const store = openKind(alpha, shelves)
  await Promise.all(Array.from({ length: 50 }, (_, index) => store.create({ name: `shelf-${index}`, config: {} })))
  expect(await store.ids()).toHaveLength(50)
})

it('a kind is refused below its feature level', async () => {
  const { id } = await shelf(alpha)
  await expect(book({ ...alpha, level: fixedLevel(4) }, id)).rejects.toThrow('A book requires feature level 5')
})
