import { expect, it } from 'vitest'
import { BY, testVms } from '../../testing/vms.ts'

it('interrupts no guest that could not boot from the source, or could not start again', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true, nics: [] })
  const { startedAt } = t.service.get(id).vm.state
  await expect(t.service.bootOnce(id, 'cdrom', BY)).rejects.toThrow('Insert an ISO')
  await expect(t.service.bootOnce(id, 'network', BY)).rejects.toThrow('Connect a network adapter')
  await t.service.update(id, { memoryMiB: 2 ** 20 }, t.service.get(id).revision)
  await expect(t.service.bootOnce(id, 'menu', BY)).rejects.toThrow('memory')
  expect(t.service.get(id).vm.state).toMatchObject({ power: 'running', startedAt })
})

it('starts a VM for the boot menu, and restarts one that is running', async () => {
  await using t = await testVms()
  const id = await t.make()
  for (const kind of ['vm.start', 'vm.reset']) {
    expect(await t.ended(t.service.bootOnce(id, 'menu', BY))).toMatchObject({ kind, error: null })
    expect(t.service.get(id).vm.state.power).toBe('running')
  }
})
