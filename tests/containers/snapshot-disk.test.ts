import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { until } from '../lib/wait.ts'
import { type StageContext, TASK_MS } from '../system/context.ts'
import { lqxOn } from './lab/lqx.ts'
import { onContainer } from './lab/suite.ts'

/** "Clone" in `docs/volumes.md`. */
function snapshotDisk(context: StageContext): void {
  let vm: Vm
  const volume = (name: string) =>
    until(
      `${name} is ready`,
      async () =>
        (await context.api.get<{ items: Volume[] }>('/api/v1/volumes')).items.find(
          each => each.name === name && each.state.phase === 'ready',
        ),
      { deadlineMs: TASK_MS },
    )
  /** Through the running QEMU, as a guest would. */
  const write = async (byte: number) => {
    const command = `qemu-io -d /machine/peripheral/$id/virtio-backend "write -P ${byte} 0 1M"`
    const alias = `virsh dumpxml ${vm.id} --xpath '//disk[target/@dev="vdb"]/alias/@name' | cut -d '"' -f 2`
    await context.run(`id=$(${alias}); virsh qemu-monitor-command ${vm.id} --hmp "${command.replaceAll('"', '\\"')}"`)
  }
  const expectClone = async (name: string, byte: number, sizeGiB: number) => {
    const { config, state } = await volume(name)
    expect([config.sizeBytes, state.files.length]).toEqual([sizeGiB * 2 ** 30, 1])
    expect(await context.run(`qemu-io -r -c 'read -P ${byte} 0 1M' ${state.files[0]}`)).not.toContain('failed')
  }

  it('is cloned with lqx while its VM runs, with the content and the size of that time', async () => {
    const disks = [1, 2].map(sizeGiB => ({ sizeGiB, bus: 'virtio' as const }))
    vm = await context.createVm({ name: 'db', memoryMiB: 64, disks, start: true })
    const data = vm.config.disks[1]?.volumeId
    const lqx = await lqxOn(context.machine)
    await write(1)
    await lqx('vm snapshot create db monday')
    await write(2)
    await lqx(`volume edit ${data} --size 3G`)
    await lqx('vm snapshot create db tuesday')
    await write(3)
    await lqx(`volume clone ${data} --name old --snapshot monday`)
    await expectClone('old', 1, 2)
    await context.expectPower(vm, 'running')
    await lqx('vm snapshot delete db monday --yes')
  })

  it('is cloned in the browser, after an earlier snapshot was merged', async () => {
    const { page } = context.visitor
    await page.goto(`/vms/${vm.id}?tab=snapshots`)
    await page.getByRole('button', { name: 'Clone a disk from tuesday' }).click()
    const dialog = page.getByRole('dialog', { name: 'Clone a disk from tuesday' })
    await dialog.getByLabel('Disk', { exact: true }).selectOption({ index: 1 })
    await expect.poll(() => dialog.getByLabel('Name').inputValue()).toBe('db-disk-2-clone')
    await dialog.getByLabel('Name').fill('newer')
    await context.visitor.screenshot('clone a disk from a snapshot')
    await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
    await expectClone('newer', 2, 3)
  })
}

onContainer({ title: 'one disk of a snapshot', name: 'snapshot-disk', browser: true, stages: [snapshotDisk] })
