import { expect, onTestFinished, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { testCore } from '../../../testing/core.ts'
import { originStore } from './origin.store.ts'

const [vmId, alpha, bravo, charlie] = [newId(), newId(), newId(), newId()]

/** A VM that was evacuated from alpha to bravo, and from there to charlie. */
async function evacuatedTwice() {
  const core = testCore()
  onTestFinished(() => core.close())
  const origins = originStore(core.store)
  await origins.noteEvacuation({ vmId, homeId: alpha, poolIds: [] }, bravo)
  await origins.noteEvacuation({ vmId, homeId: bravo, poolIds: [] }, charlie)
  const returnsFrom = () =>
    Promise.all([alpha, bravo].map(async homeId => (await origins.get({ vmId, homeId }))?.hostIds))
  return { origins, returnsFrom }
}

test('a VM that was evacuated twice can return to either host, one after the other', async () => {
  const { origins, returnsFrom } = await evacuatedTwice()
  expect(await returnsFrom()).toEqual([[bravo, charlie], [charlie]])
  await (await origins.beforeMigration(vmId, bravo))()
  expect(await returnsFrom()).toEqual([[bravo, charlie], undefined])
})

test('any other migration ends that, but only when it succeeds', async () => {
  const { origins, returnsFrom } = await evacuatedTwice()
  const succeeded = await origins.beforeMigration(vmId, newId())
  expect(await returnsFrom()).toEqual([[bravo, charlie], [charlie]])
  await succeeded()
  expect(await returnsFrom()).toEqual([undefined, undefined])
})
