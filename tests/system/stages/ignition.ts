import { expect, it } from 'vitest'
import type { StageContext } from '../context.ts'

/** Hosts in containers have no AppArmor. QEMU does not start unless it can read the file. */
export function ignitionStage(context: StageContext): void {
  it('lets a confined QEMU read its Ignition config', async () => {
    const userData = JSON.stringify({ ignition: { version: '3.4.0' } })
    const cloudInit = { userData, user: 'admin', sshKeys: [], network: null, packages: [], guestAgent: false }
    const vm = await context.createVm({ name: 'ignition', cloudInit })
    await context.act(vm.id, 'start')
    const qemu = `/proc/${await context.run(`pgrep -f '[-]uuid ${vm.id}'`)}`
    expect(await context.run(`cat ${qemu}/attr/current`)).toBe(`libvirt-${vm.id} (enforce)`)
    expect(await context.run(`tr '\\0' ' ' <${qemu}/cmdline`)).toContain('name=opt/com.coreos/config,file=')
    await context.act(vm.id, 'stop')
    await context.deleteVm(vm.id)
  })
}
