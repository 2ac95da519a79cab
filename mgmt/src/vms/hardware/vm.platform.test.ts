import { describe, expect, it } from 'vitest'
import { BY, testVms, wanted } from '../../testing/vms.ts'

describe('a host that runs in an emulator', () => {
  it('creates a VM that it can run when nothing is specified, and starts it', async () => {
    await using t = await testVms({ virtualisation: 'emulated' })
    const id = await t.make({ start: true })
    const { config, state } = t.service.get(id).vm
    expect(config).toMatchObject({ firmware: 'bios', hardwareVirtualisation: true })
    expect(state).toMatchObject({ power: 'running', problem: null })
  })

  it('refuses the combination that would crash it, and names the field', async () => {
    await using t = await testVms({ virtualisation: 'emulated' })
    const both = { firmware: 'uefi', hardwareVirtualisation: true } as const
    const refusal = { code: 'invalid_request', details: { field: 'firmware' } }
    await expect(t.service.create(wanted(both), BY)).rejects.toMatchObject(refusal)
    expect(t.service.list()).toEqual([])
    const id = await t.make({ firmware: 'uefi' })
    const { vm, revision } = t.service.get(id)
    expect(vm.config.hardwareVirtualisation).toBe(false)
    await expect(t.service.update(id, { hardwareVirtualisation: true }, revision)).rejects.toMatchObject(refusal)
    await t.service.update(id, { description: 'still editable' }, revision)
  })

  it('never starts a VM that was created elsewhere, by a user or with the host, and says why', async () => {
    await using t = await testVms()
    const id = await t.make({ autostart: true })
    expect(t.service.get(id).vm.config).toMatchObject({ firmware: 'uefi', hardwareVirtualisation: true })
    t.platform.virtualisation = 'emulated'
    const moved = await t.again()
    await expect.poll(() => t.driver.isAutostartDue()).toBe(false)
    const { vm, revision } = moved.get(id)
    expect(vm.state).toMatchObject({ power: 'off', problem: expect.stringContaining('emulator') })
    await expect(moved.power(id, 'start', BY)).rejects.toMatchObject({ code: 'illegal_state' })
    await moved.update(id, { firmware: 'bios' }, revision)
    await moved.power(id, 'start', BY)
    await expect.poll(() => moved.get(id).vm.state.power).toBe('running')
  })
})
