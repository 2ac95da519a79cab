import { expect, test } from 'vitest'
import { kindPrefix } from '../../testing/keys.ts'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'

const PREFIX = `${kindPrefix('settings')}layout-of-vm-`

test('an adapter that was added later has the same address when the VM is defined from its record', async () => {
  await using t = await testVms()
  const id = await t.make()
  const { revision } = await t.service.addNic(id, { networkId: NETWORK_ID, model: 'virtio' })
  const before = (await t.driver.get(id))?.layout
  await expect.poll(async () => (await t.core.store.get(PREFIX + id))?.value).toEqual(before)
  expect(t.service.get(id).revision).toBe(revision)

  t.driver.simulate.vanish(id)
  await t.ended(t.service.power(id, 'start', BY))
  expect((await t.driver.get(id))?.layout).toEqual(before)
})

test('a layout is deleted with its VM, also when an earlier version has deleted that', async () => {
  await using t = await testVms()
  const keys = async () => (await t.core.store.list(PREFIX)).entries.map(({ key }) => key)
  const [kept, deleted] = [await t.make(), await t.make({ name: 'other' })]
  await expect.poll(keys).toHaveLength(2)
  await t.ended(t.service.remove(deleted, true, BY))
  expect(await keys()).toEqual([PREFIX + kept])

  await t.core.store.commit([{ op: 'put', key: PREFIX + deleted, value: {} }])
  await t.again()
  await expect.poll(keys).toEqual([PREFIX + kept])
})
