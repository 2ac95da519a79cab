import { rm } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { BY, testVms, wanted } from '../../testing/vms.ts'
import { whyNotStart } from './start-check.ts'

const GIB = 1024

it('refuses in a dry run what the start refuses, with the same words', async () => {
  await using t = await testVms()
  const withoutFile = await t.make({ name: 'lost' })
  await rm((await t.driver.get(withoutFile))?.hardware.disks[0]?.path ?? '')
  const tooLarge = await t.make({ name: 'large', memoryMiB: 500 * GIB })
  for (const [id, text] of [
    [withoutFile, /is missing/],
    [tooLarge, /needs 500 GiB/],
  ] as const) {
    const { message } = await t.service.previewStart(id).catch(error => error)
    expect(message).toMatch(text)
    expect((await t.ended(t.service.power(id, 'start', BY))).error?.message).toBe(message)
  }
})

it('asks about a VM that does not exist yet, if it is to start', async () => {
  await using t = await testVms()
  const large = { memoryMiB: 500 * GIB }
  await expect(t.service.previewCreate(wanted({ ...large, start: true }))).rejects.toThrow(/needs 500 GiB/)
  expect(await t.service.previewCreate(wanted(large))).toMatchObject({ name: 'web-1' })
})

it('allows overcommitment, and reports it for a batch', async () => {
  await using t = await testVms()
  const { context } = t.service.backups
  const first = context.require(await t.make({ name: 'a', memoryMiB: 100 * GIB, start: true }))
  const second = context.require(await t.make({ name: 'b', memoryMiB: 100 * GIB }))
  const refusal = await whyNotStart(context, second, { reason: 'user', earlier: [first] })
  expect(refusal?.details).toEqual({ isOvercommitted: true })
  expect(await t.service.previewStart(second.id)).toEqual({ hostId: t.core.hostId, memoryWarning: refusal?.message })
  expect(context.powerOf(second)).toBe('off')
  expect(await t.ended(t.service.power(second.id, 'start', BY))).toMatchObject({ status: 'succeeded' })
})

it('does not hold the state of this host against a failover', async () => {
  await using t = await testVms()
  const { context } = t.service.backups
  const vm = context.require(await t.make({ start: true }))
  t.platform.whyNoVms = 'alpha is in maintenance mode'
  expect((await whyNotStart(context, vm, { reason: 'automatic' }))?.message).toMatch(/maintenance/)
  expect(await whyNotStart(context, vm, { reason: 'failover' })).toBeUndefined()
})
