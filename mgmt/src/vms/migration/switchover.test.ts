import { expect, test, vi } from 'vitest'
import { openRecords } from '../../core/kinds/record-store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { deathAt } from '../../testing/death.ts'
import { type TwoHosts, twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'
import type { VmDriver } from '../vm.driver.ts'
import { ownerOf } from './migration.store.ts'

/** The service of the target host calls its driver through the spies that are added later. */
async function spiedHosts(): Promise<TwoHosts> {
  const wrapDriver = (driver: VmDriver): VmDriver => ({
    ...driver,
    openChannel: (...which) => hosts.b.driver.openChannel(...which),
    copyState: id => hosts.b.driver.copyState(id),
  })
  const hosts: TwoHosts = await twoHosts('old', deathAt(), { b: { wrapDriver } })
  return hosts
}

/** The transfer ends with a paused source and no response. The target host cannot tell more until `respond`. */
async function undecided({ a, b, poolId }: TwoHosts, { hasArrived }: { hasArrived: boolean }) {
  const id = await a.make({ start: true, disks: [{ sizeGiB: 1, poolId }] })
  const { openChannel } = b.driver
  vi.spyOn(b.driver, 'openChannel').mockImplementation(async (...which) => {
    const channel = await openChannel(...which)
    vi.spyOn(channel, hasArrived ? 'push' : 'write').mockImplementation(() => !channel.destroy())
    return channel
  })
  const silence = vi.spyOn(b.driver, 'copyState').mockRejectedValue(new Error('libvirtd does not respond'))
  const task = await a.service.migration.migrate(id, { live: true }, BY)
  await expect.poll(() => silence.mock.calls.length).toBeGreaterThan(0)
  const powers = async () => [(await a.driver.get(id))?.power, (await b.driver.get(id))?.power]
  expect(await powers()).toEqual(['paused', hasArrived ? 'running' : undefined])
  return { id, powers, respond: () => silence.mockRestore(), ended: () => a.core.tasks.wait(task.id) }
}

test.each([true, false])('a paused source waits for the target host; the guest runs there: %s', async hasArrived => {
  const hosts = await spiedHosts()
  await using a = hosts.a
  await using b = hosts.b
  const { id, powers, respond, ended } = await undecided(hosts, { hasArrived })
  await expect(a.service.power(id, 'resume', BY)).rejects.toMatchObject({ code: 'locked' })
  respond()
  expect((await ended()).status).toBe(hasArrived ? 'succeeded' : 'failed')
  expect(await powers()).toEqual(hasArrived ? [undefined, 'running'] : ['running', undefined])
  expect(await ownerOf(hosts.store, 'vms', id)).toMatchObject({ hostId: (hasArrived ? b : a).core.hostId })
})

test.each(['has rebooted', 'was removed'])('the source is stopped when the target host %s', async what => {
  const hosts = await spiedHosts()
  await using a = hosts.a
  await using b = hosts.b
  const { id, powers, respond, ended } = await undecided(hosts, { hasArrived: false })
  if (what === 'was removed') await openRecords(hosts.store, memberRecord).delete(b.core.hostId)
  else await b.driver.endExpecting(id).then(respond)
  expect((await ended()).error?.message).toContain('The VM was stopped')
  expect(await powers()).toEqual(['off', undefined])
  await expect.poll(() => a.service.get(id).vm.state.power).toBe('off')
  expect((await a.ended(a.service.power(id, 'start', BY))).error).toBeNull()
})
