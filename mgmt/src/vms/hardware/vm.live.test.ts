import { expect, test } from 'vitest'
import { BY, NETWORK_ID, testVms } from '../../testing/vms.ts'

async function running(size: { cpus: number; memoryMiB: number; guestType?: string }) {
  const t = await testVms()
  const id = await t.make({ start: true, ...size })
  const state = () => t.service.get(id).vm.state
  const live = async () => (await t.driver.get(id))?.live
  const edit = (change: object) => t.service.update(id, change, t.service.get(id).revision)
  return { t, id, state, live, edit, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

test('a running Linux gets CPUs and memory at once, up to the maximum that it was started with', async () => {
  await using vm = await running({ cpus: 2, memoryMiB: 2048 })
  await vm.edit({ cpus: 6, memoryMiB: 6144 })
  expect(await vm.live()).toMatchObject({ cpus: 6, memoryMiB: 6144 })
  expect(vm.state()).toMatchObject({ restartRequired: false, pending: [] })
})

test('changes beyond that are pending until a reboot applies them', async () => {
  await using vm = await running({ cpus: 2, memoryMiB: 2048 })
  const { vm: edited } = await vm.edit({ cpus: 12, firmware: 'bios' })
  // It can grow again afterwards.
  expect(edited.config.maxCpus).toBe(24)
  expect(await vm.live()).toMatchObject({ cpus: 2, firmware: 'uefi' })
  expect(vm.state().pending).toEqual([
    { name: 'CPUs', now: '2', next: '12' },
    { name: 'firmware', now: 'UEFI', next: 'BIOS' },
  ])
  await vm.t.ended(vm.t.service.power(vm.id, 'reboot', BY))
  expect(await vm.live()).toMatchObject({ cpus: 12, firmware: 'bios' })
  expect(vm.state()).toMatchObject({ power: 'running', pending: [] })
})

test('a reboot that applies changes is completed by the next service when this one ends after the shutdown', async () => {
  const ending = Promise.withResolvers<void>()
  let ends = false
  await using t = await testVms({
    wrapDriver: driver => ({
      ...driver,
      act: (id, action) => (ends && action === 'start' ? ending.promise : driver.act(id, action)),
    }),
  })
  const id = await t.make({ start: true, cpus: 2, guestType: 'other' })
  await t.service.update(id, { cpus: 3 }, t.service.get(id).revision)
  ends = true
  await t.service.power(id, 'reboot', BY)
  await expect.poll(async () => (await t.driver.get(id))?.power).toBe('off')
  const next = await t.again()
  await expect.poll(async () => (await t.driver.get(id))?.live).toMatchObject({ cpus: 3 })
  // A later shutdown no longer counts as part of a reboot.
  await expect.poll(() => t.core.hostStore.list('/limiquantix/v1/settings/rebooting')).toMatchObject({ entries: [] })
  expect(next.get(id).vm.state).toMatchObject({ power: 'running', pending: [] })
  ending.resolve()
})

test('a VM that cannot grow keeps its definition, and waits for its restart', async () => {
  await using vm = await running({ cpus: 2, memoryMiB: 2048, guestType: 'other' })
  await vm.edit({ cpus: 3 })
  expect(vm.state().pending).toEqual([{ name: 'CPUs', now: '2', next: '3' }])
})

test('a network adapter is added, unplugged and removed while the VM runs', async () => {
  await using vm = await running({ cpus: 1, memoryMiB: 1024 })
  const { service } = vm.t
  const added = await service.addNic(vm.id, { networkId: NETWORK_ID, model: 'virtio' })
  const nicId = added.vm.config.nics[1]?.id ?? ''
  expect((await vm.live())?.nics).toHaveLength(2)
  await service.updateNic(vm.id, nicId, { connected: false })
  expect((await vm.live())?.nics[1]).toMatchObject({ connected: false })
  await service.removeNic(vm.id, nicId)
  expect((await vm.live())?.nics).toHaveLength(1)
  expect(vm.state().pending).toEqual([])
  await expect(service.updateNic(vm.id, nicId, {})).rejects.toMatchObject({ code: 'not_found' })
})
