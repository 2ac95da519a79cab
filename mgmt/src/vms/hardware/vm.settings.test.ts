import { describe, expect, test } from 'vitest'
import { VmUpdate } from '../../model/vms/vm.schema.ts'
import { testVms } from '../../testing/vms.ts'

async function vmWith(settings: Record<string, unknown> = {}) {
  const t = await testVms()
  const id = await t.make(settings)
  return {
    t,
    id,
    shown: () => t.service.get(id).vm.config,
    stored: () => t.service.records().find(record => record.id === id)?.config,
    edit: (change: object) => t.service.update(id, VmUpdate.parse(change), t.service.get(id).revision),
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

describe('a maximum', () => {
  test('is stored when it equals the size, and removed by null', async () => {
    await using vm = await vmWith({ guestType: 'other', cpus: 4 })
    await vm.edit({ cpus: 4, maxCpus: 4 })
    await vm.edit({ cpus: 2 })
    expect(vm.shown().maxCpus).toBe(4)
    await vm.edit({ maxCpus: null })
    expect(vm.stored()).not.toHaveProperty('maxCpus')
  })

  test('that is absent follows the size, even when the other settings of a running VM are sent back', async () => {
    await using vm = await vmWith({ guestType: 'windows', memoryMiB: 4096, start: true })
    const { disks: _disks, nics: _nics, ...settings } = vm.shown()
    await vm.edit({ ...settings, memoryMiB: 2048 })
    expect((await vm.t.driver.get(vm.id))?.hardware.maxMemoryMiB).toBe(2048)
    expect(vm.shown()).not.toHaveProperty('maxMemoryMiB')
  })

  test('below the size is reported as it was sent, and can be sent back', async () => {
    await using vm = await vmWith()
    const { revision } = await vm.edit({ ...vm.shown(), cpus: 12 })
    expect(vm.shown()).toMatchObject({ cpus: 12, maxCpus: 8 })
    expect((await vm.edit(vm.shown())).revision).toBe(revision)
  })
})

describe('a value that only the definition has', () => {
  test('is stored when a hardware option is set to it, but not from a whole config', async () => {
    await using vm = await vmWith()
    const { watchdog } = vm.shown()
    await vm.edit(vm.shown())
    expect(vm.stored()).not.toHaveProperty('watchdog')
    await vm.edit({ watchdog })
    expect(vm.stored()?.watchdog).toBe('reset')
  })

  test('is stored when the limits of a disk are set to it, but not from a whole config', async () => {
    await using vm = await vmWith()
    const [disk] = vm.shown().disks
    await vm.edit(vm.shown())
    expect(vm.stored()?.disks[0]?.limits).toBeUndefined()
    await vm.t.service.updateDisk(vm.id, disk?.id ?? '', { limits: disk?.limits })
    expect(vm.stored()?.disks[0]?.limits).toEqual({})
  })
})
