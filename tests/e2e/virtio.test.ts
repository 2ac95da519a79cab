import { expect, it } from 'vitest'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })

it('a Windows VM gets another bus, is switched to VirtIO in two steps, and is switched back', async () => {
  const { page } = at.visitor
  const [network] = (await at.api.get<{ items: Network[] }>('/api/v1/networks')).items
  const devices = { disks: [{ sizeGiB: 1, bus: 'sata' }], nics: [{ networkId: network?.id, model: 'vmxnet3' }] }
  const created = await at.api.post<{ taskId: string; resourceId: string }>('/api/v1/vms', {
    name: 'erp',
    guestType: 'windows',
    ...devices,
  })
  await taskDone(at.api, created)
  const now = async () => {
    const { config } = await at.api.get<Vm>(`/api/v1/vms/${created.resourceId}`)
    return [...config.disks.map(disk => disk.bus), ...config.nics.map(nic => nic.model)]
  }
  const dialog = page.getByRole('dialog')
  await page.goto(`/vms/${created.resourceId}?tab=hardware`)

  await page.getByRole('button', { name: 'Change the bus of erp-disk-1' }).click()
  await dialog.getByLabel('Bus', { exact: true }).selectOption('pvscsi')
  await dialog.getByText('UEFI firmware cannot boot from VMware PVSCSI').first().waitFor()
  await at.visitor.screenshot('bus of a disk')
  await dialog.getByLabel('Bus', { exact: true }).selectOption('nvme')
  await dialog.getByRole('button', { name: 'Save' }).click()

  await page.getByRole('button', { name: 'Prepare for VirtIO' }).click()
  await at.visitor.screenshot('prepare for VirtIO')
  await dialog.getByRole('button', { name: 'Prepare' }).click()
  await page.getByRole('button', { name: 'Switch to VirtIO', disabled: false }).click()
  await dialog.getByText('The temporary disk is deleted').waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('switch to VirtIO')
  await dialog.getByRole('button', { name: 'Switch', exact: true }).click()

  const back = page.getByRole('button', { name: 'Switch back', disabled: false })
  await back.scrollIntoViewIfNeeded()
  expect(await now()).toEqual(['virtio', 'virtio'])
  await at.visitor.screenshot('switched to VirtIO')
  await back.click()
  await page.getByRole('cell', { name: 'VMware vmxnet3' }).waitFor()
  expect(await now()).toEqual(['nvme', 'vmxnet3'])
})
