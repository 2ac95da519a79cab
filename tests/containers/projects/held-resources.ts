import { expect, it } from 'vitest'
import type { ProjectQuota } from '../../../mgmt/src/core/quotas/quota.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { StageContext } from '../../system/context.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { transferTo } from './dialogs.ts'

const PROJECT = '/api/v1/projects/tenant'
const VM = '/api/v1/vms/tenant:shrinking'

/** A customer with a memory quota of 384 MiB, and a real guest that has booted with 256 MiB. */
export function heldResourcesStage(context: StageContext): void {
  let member: StageContext
  let vm: Vm
  const usedMiB = async () => (await context.api.get<ProjectQuota>(`${PROJECT}/quota`)).state.memoryMiB
  const refusalOf = async (method: 'POST' | 'PATCH', path: string, body: object) =>
    (await member.api.call<{ code?: string }>(method, path, { body, headers: { 'if-match': '*' } })).body.code
  const done = async (path: string, body: object) =>
    await taskDone(member.api, await member.api.post(path, body), context.taskMs)
  const runningIops = async () =>
    /total_iops_sec\s*: (\d+)/.exec(await context.virsh(`blkdeviotune ${vm.id} vda --live`))?.[1]
  const second = { name: 'second', cpus: 1, memoryMiB: 256 }

  it('the memory quota counts what a guest has booted with, whatever its settings say', async () => {
    const { api, machine } = context
    await uploadImage(api, { name: 'tenant-guest', kind: 'iso', path: GUESTS.iso })
    await api.post('/api/v1/projects', { name: 'tenant', imageIds: ['tenant-guest'] })
    await api.change('PUT', `${PROJECT}/quota`, { memoryMiB: 384 })
    const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'tenant', role: 'none' })
    await api.post('/api/v1/grants', { tokenId: 'tenant', roleId: 'administrator', projectId: 'tenant' })
    member = Object.assign(new StageContext(), { api: api.as(secret), machine })
    const disks = [{ name: 'root', sizeGiB: 1, bus: 'virtio' as const }]
    vm = await member.createVm({ name: 'shrinking', cdromImageId: 'tenant-guest', disks, start: true })
    using serial = await guestConsole(member, vm)

    const { state } = await member.api.change<Vm>('PATCH', VM, { memoryMiB: 128 })
    const [, totalKiB] = await serial.command('sh grep MemTotal /proc/meminfo', /MemTotal:\s+(\d+) kB/)
    expect(Number(totalKiB)).toBeGreaterThan(128 * 1024)
    expect(state.heldSize).toEqual({ cpus: 1, memoryMiB: 256 })
    expect(await usedMiB()).toBe(256)
    expect(await refusalOf('POST', '/api/v1/vms', second)).toBe('quota_exceeded')
  })

  it('a stop frees the quota, and saved memory needs it again', async () => {
    await done(`${VM}/snapshots`, { name: 'warm', memory: true })
    await member.act(vm.id, 'stop')
    await expect.poll(usedMiB).toBe(128)
    const { id } = await member.createVm(second)
    expect(await refusalOf('POST', `${VM}/snapshots/warm/actions/revert`, { discardCurrentState: true })).toBe(
      'quota_exceeded',
    )
    await member.deleteVm(id)
  })

  it("the provider's limits hold in a guest that is loaded from saved memory", async () => {
    await context.api.change('PATCH', VM, { disks: [{ name: 'root', limits: { iops: 100 } }] })
    expect(await refusalOf('PATCH', `${VM}/disks/root`, { limits: {} })).toBe('forbidden')
    await done(`${VM}/snapshots/warm/actions/revert`, { discardCurrentState: true })
    expect(await runningIops()).toBe('100')
    expect(await usedMiB()).toBe(256)
  })

  it('the disk limits of a project reach its running VMs', async () => {
    const { visitor, api } = context
    const { page } = visitor
    const dialog = page.getByRole('dialog')
    await page.goto(`/projects/${(await api.get<{ id: string }>(PROJECT)).id}`)
    await page.getByRole('button', { name: 'Edit', exact: true }).click()
    await dialog.getByLabel('Operations', { exact: true }).fill('50')
    await visitor.screenshot('limits of a project')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await page.getByText('50 IOPS').waitFor()
    await expect.poll(runningIops).toBe('50')
    await api.change('PATCH', PROJECT, { diskLimits: {} })
    await expect.poll(runningIops).toBe('100')
  })

  it('a transfer takes the counted memory along', async () => {
    const { visitor, api } = context
    const { page } = visitor
    await api.post('/api/v1/projects', { name: 'buyer' })
    await page.goto('/vms')
    await page.getByRole('button', { name: 'Actions for shrinking' }).click()
    await page.getByRole('menuitem', { name: 'Transfer to project' }).click()
    await page.getByRole('dialog').getByLabel('Keep grants').waitFor()
    await visitor.screenshot('transfer of a VM')
    await transferTo(visitor, 'buyer')
    expect((await api.get<ProjectQuota>('/api/v1/projects/buyer/quota')).state.memoryMiB).toBe(256)
    await context.act(vm.id, 'stop')
  })
}
