import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import { nameInWizard } from '../lib/flows.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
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

it('the driver CD is preselected for Windows, and dropped together with the ISO', async () => {
  const { page } = at.visitor
  const drivers = await uploadImage(at.api, { name: 'virtio-win-0.1.271', kind: 'iso', path: GUESTS.iso })
  await uploadImage(at.api, { name: 'windows-server', kind: 'iso', path: GUESTS.iso })
  const create = async (name: string, change?: () => Promise<void>) => {
    await nameInWizard(page, name)
    await page.getByRole('combobox', { name: 'ISO' }).fill('windows')
    await page.getByRole('option', { name: /^windows-server/ }).click()
    await expect.poll(() => page.getByRole('combobox', { name: 'Driver CD' }).inputValue()).toBe(drivers.name)
    await change?.()
    await page.getByRole('button', { name: 'Create only' }).click()
    await page.getByRole('heading', { level: 1, name, exact: true }).waitFor()
    const { items } = await at.api.get<{ items: Vm[] }>('/api/v1/vms')
    const config = items.find(vm => vm.name === name)?.config
    return [config?.driversImageId ?? null, config?.disks[0]?.bus]
  }
  expect(await create('fast')).toEqual([drivers.id, 'virtio'])
  const removeMedia = async () => {
    await page.getByRole('button', { name: 'Change', exact: true }).click()
    await page.getByRole('radio', { name: /^No media/ }).check()
  }
  expect(await create('plain', removeMedia)).toEqual([null, 'sata'])
})
