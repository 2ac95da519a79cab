import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { actOnRow, nameInWizard } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

describe('storage pools', () => {
  const at = fixture({ setUp: true })
  const row = (name: string) => at.visitor.page.getByRole('row', { name })

  it('are created on a blank disk, which the dialog offers', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await page.getByRole('button', { name: 'Create pool' }).click()
    const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
    await dialog.getByRole('radio', { name: /1 TB|931/ }).check()
    expect(await dialog.getByText(/SYSTEM/).count()).toBe(0)
    await dialog.getByLabel('Name').fill('fast')
    await at.visitor.screenshot('e2e create storage pool')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Create pool' }).click()
    await row('fast').getByText('Online').waitFor()
    await at.visitor.screenshot('e2e storage pools')
  })

  it('are refused with a reason that is in view, although the form is longer than the window', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Create pool' }).click()
    const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
    const expectRefusal = async (reason: string) => {
      await dialog.getByText('Type', { exact: true }).scrollIntoViewIfNeeded()
      const button = dialog.getByRole('button', { name: 'Create pool' })
      await button.click()
      const bottom = (await button.boundingBox())?.y ?? 0
      await expect.poll(async () => (await dialog.getByText(reason).boundingBox())?.y).toBeLessThan(bottom - 30)
    }
    await dialog.getByRole('radio', { name: /^NFS/ }).check()
    await expectRefusal('Enter the server and the exported directory.')
    await dialog.getByRole('textbox', { name: 'Server' }).fill('nas.example:/private')
    await dialog.getByLabel('Name').fill('refused')
    await expectRefusal('is not exported to this host')
    // The browser logs the response.
    expect(at.visitor.problems.splice(0)).toEqual([expect.stringContaining('503')])
    await dialog.getByRole('button', { name: 'Cancel' }).click()
  })

  it('receive the disk of a running VM, which continues there', async () => {
    const { page } = at.visitor
    const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' }]
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'busy', disks, nics: [], start: true }))
    const { items } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
    await page.goto('/volumes')
    for (const name of ['fast', 'local']) {
      await actOnRow(page, 'busy-disk-1', 'Move to another pool…')
      const dialog = page.getByRole('dialog', { name: 'Move busy-disk-1' })
      await dialog.getByText('busy keeps running').waitFor()
      await dialog.getByLabel('Pool').selectOption(items.find(pool => pool.name === name)?.id ?? '')
      await at.visitor.screenshot('e2e move a volume')
      await dialog.getByRole('button', { name: 'Move' }).click()
      await dialog.getByRole('button', { name: 'Done' }).click()
      await row('busy-disk-1').getByText(name, { exact: true }).waitFor()
    }
    const vms = await at.api.get<{ items: Vm[] }>('/api/v1/vms?limit=1000')
    expect(vms.items.find(({ name }) => name === 'busy')?.state).toMatchObject({ power: 'running', problem: null })
  })

  it('receive a larger copy of that disk while its VM runs', async () => {
    const { page } = at.visitor
    const { items } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
    await actOnRow(page, 'busy-disk-1', 'Clone…')
    const dialog = page.getByRole('dialog', { name: 'Clone busy-disk-1' })
    await dialog.getByText('busy keeps running').waitFor()
    await dialog.getByLabel('Size').fill('0')
    await dialog.getByRole('paragraph').filter({ hasText: 'Use whole GiB, from 1 to 65,536.' }).waitFor()
    await dialog.getByLabel('Size').fill('3')
    await dialog.getByLabel('Pool').selectOption(items.find(pool => pool.name === 'fast')?.id ?? '')
    await at.visitor.screenshot('e2e clone a volume')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Clone' }).click()
    await row('busy-disk-1-clone').getByText('Free').waitFor()
    await row('busy-disk-1-clone').getByText('3 GiB').waitFor()
    await actOnRow(page, 'busy-disk-1-clone', 'Delete…')
    const question = page.getByRole('alertdialog')
    await question.getByText('You can undo this').waitFor()
    await question.getByRole('button', { name: 'Delete' }).click()
    await row('busy-disk-1-clone').waitFor({ state: 'detached' })
  })

  it('receive all disks of a VM, and list the VMs that use them', async () => {
    const { page } = at.visitor
    const { items } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
    for (const name of ['fast', 'local']) {
      await page.goto('/vms')
      await row('busy').getByRole('button', { name: 'Actions for busy' }).click()
      await page.getByRole('menuitem', { name: 'Move to another pool…' }).click()
      const dialog = page.getByRole('dialog', { name: 'Move busy to another pool' })
      await dialog.getByLabel('Pool').selectOption(items.find(pool => pool.name === name)?.id ?? '')
      await at.visitor.screenshot('e2e move a VM to another pool')
      await dialog.getByRole('button', { name: 'Move' }).click()
      await dialog.getByRole('button', { name: 'Done' }).click()
      await page.goto('/pools')
      await page.getByRole('link', { name, exact: true }).click()
      await page.getByRole('tab', { name: /^Virtual machines/ }).click()
      await row('busy').waitFor()
    }
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })

  it('reserve the space of a thick disk when its VM is created', async () => {
    const { page } = at.visitor
    await nameInWizard(page, 'reserved')
    await page.getByRole('radio', { name: /^No media/ }).check()
    await page.getByRole('textbox', { name: 'Size' }).fill('5')
    await page.getByLabel('Space').selectOption('thick')
    await page.getByRole('button', { name: 'Create only' }).click()
    await page.getByRole('heading', { level: 1, name: 'reserved', exact: true }).waitFor()
    const { items } = await at.api.get<{ items: Volume[] }>('/api/v1/volumes?limit=1000')
    expect(items.find(({ name }) => name === 'reserved-disk-1')?.config.provisioning).toBe('thick')
  })

  it('can be put into maintenance, and removed by their name', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await actOnRow(page, 'fast', 'Enter maintenance mode')
    await row('fast').getByText('Maintenance').waitFor()
    await actOnRow(page, 'fast', 'Remove')
    const question = page.getByRole('alertdialog')
    await question.getByRole('textbox').fill('fast')
    await question.getByRole('button', { name: 'Remove' }).click()
    await row('fast').waitFor({ state: 'detached' })
  })

  it('are created in a volume group of a host that no longer exists, after it was released', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await page.getByRole('button', { name: 'Create pool' }).click()
    const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
    await dialog.getByRole('radio', { name: /^LVM-thin/ }).check()
    await dialog.getByRole('radio', { name: /^Existing/ }).check()
    await dialog.getByText('It was last used by the host "old-host"').waitFor()
    await at.visitor.screenshot('e2e volume groups')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Release…' }).click()
    const question = page.getByRole('alertdialog')
    await question.getByText('and has 2 volumes').waitFor()
    await question.getByRole('textbox').fill('limiquantix-0000000000f2')
    await question.getByRole('button', { name: 'Release' }).click()
    await dialog.getByRole('radio', { name: /thin pool pool.*2 volumes/ }).check()
    await dialog.getByLabel('Name').fill('again')
    await dialog.getByRole('button', { name: 'Create pool' }).click()
    await row('again').getByText('Online').waitFor()
  })

  it('use the disks of VMs of another product without a copy', async () => {
    const { page } = at.visitor
    const source = { type: 'lvm-thin', group: 'vmdata', thinPool: 'data' }
    await taskDone(at.api, await at.api.post('/api/v1/pools', { name: 'former', source }))
    await page.goto('/pools')
    await actOnRow(page, 'former', 'Import volumes…')
    const dialog = page.getByRole('dialog', { name: 'Import volumes into former' })
    await dialog.getByText('A running VM or another program on this host is using it.').waitFor()
    expect(await dialog.getByRole('checkbox', { name: 'vm-101-disk-0' }).isDisabled()).toBe(true)
    await dialog.getByRole('checkbox', { name: 'vm-100-disk-0' }).check()
    await at.visitor.screenshot('e2e import volumes')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Import' }).click()
    await dialog.waitFor({ state: 'detached' })
    await page.goto('/volumes')
    await page.getByPlaceholder('Filter volumes').fill('vm-100')
    await row('vm-100-disk-0').getByText('Free').waitFor()
  })

  it('on a server list volumes from before again when that is requested', async () => {
    const { page } = at.visitor
    const source = { type: 'nfs', server: 'nas.example', path: '/srv/former' }
    await taskDone(at.api, await at.api.post('/api/v1/pools', { name: 'nas', source }))
    await page.goto('/pools')
    await actOnRow(page, 'nas', 'Recover volumes')
    await page.getByRole('alertdialog').getByRole('button', { name: 'Recover' }).click()
    await page.getByText('Recovering volumes in nas').waitFor()
    await page.goto('/volumes')
    await row('found-').getByText('nas', { exact: true }).waitFor()
  })

  it('on a server get another address if the same directory is there', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await row('nas').getByRole('button', { name: 'Edit nas' }).click()
    const dialog = page.getByRole('dialog', { name: 'Edit nas' })
    await dialog.getByLabel('Exported directory').fill('/srv/other')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.getByText('nas.example:/srv/other is not the directory of "nas"').waitFor()
    await dialog.getByLabel('Exported directory').fill('/srv/former')
    await dialog.getByLabel('Server').fill('10.0.0.7')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.waitFor({ state: 'detached' })
    const { items } = await at.api.get<{ items: Pool[] }>('/api/v1/pools')
    const source = { type: 'nfs', server: '10.0.0.7', path: '/srv/former' }
    expect(items.find(({ name }) => name === 'nas')?.config.source).toEqual(source)
  })

  it('are shared by all hosts on a disk of a storage system, which they connect to at once', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('sim-host')).id}?tab=disks`)
    await page.getByRole('button', { name: 'Connect…' }).click()
    const dialog = page.getByRole('dialog', { name: 'Connect an iSCSI target' })
    await dialog.getByRole('list', { name: 'Initiator names' }).getByRole('listitem').nth(2).waitFor()
    await dialog.getByLabel('Storage system').fill('chap.example')
    await dialog.getByRole('button', { name: 'Find targets' }).click()
    await dialog.getByText('rejected the discovery').waitFor()
    expect(at.visitor.problems.splice(0)).toEqual([expect.stringContaining('503')])
    await dialog.getByLabel('Discovery', { exact: true }).selectOption('chap')
    await dialog.getByLabel('Discovery user').fill('cluster')
    await dialog.getByLabel('Discovery password').fill('correct-password')
    await dialog.getByRole('button', { name: 'Find targets' }).click()
    await dialog.getByLabel('Target', { exact: true }).selectOption('iqn.2026-12.example.nas:backup')
    expect(await dialog.getByLabel('CHAP user').inputValue()).toBe('cluster')
    expect(await dialog.getByLabel('Connect all 3 hosts').isChecked()).toBe(true)
    await dialog.getByLabel('Mutual CHAP').check()
    await dialog.getByLabel('Target user').fill('array')
    await dialog.getByLabel('Target password').fill('password-of-array')
    await at.visitor.screenshot('e2e connect all hosts to a target')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Connect', exact: true }).click()
    const everywhere = page.getByRole('region', { name: 'iSCSI targets of all hosts' })
    await everywhere.getByText('Connected', { exact: true }).nth(2).waitFor()
    await page.getByRole('cell', { name: 'Mutual CHAP' }).waitFor()
    await page.getByText('21:00:52:54:00:00:00:01').waitFor()
    await page.getByText('Redundant').scrollIntoViewIfNeeded()
    await at.visitor.screenshot('e2e iSCSI targets of all hosts')

    await page.goto('/pools')
    await page.getByRole('button', { name: 'Create pool' }).click()
    const creating = page.getByRole('dialog', { name: 'Create storage pool' })
    await creating.getByRole('radio', { name: /^Shared disk/ }).check()
    expect(await creating.getByText('Simulated SSD').count()).toBe(0)
    await creating.getByRole('radio', { name: /^Simulated LUN/ }).check()
    await creating.getByLabel('Name').fill('san')
    await creating.getByRole('button', { name: 'Create pool' }).click()
    await row('san').getByText('Online').waitFor()
    await row('san').getByText('All', { exact: true }).waitFor()
  })

  it('connect a target whose name is entered', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('sim-host')).id}?tab=disks`)
    await page.getByRole('button', { name: 'Connect…' }).click()
    const dialog = page.getByRole('dialog', { name: 'Connect an iSCSI target' })
    await dialog.getByLabel('Discovery', { exact: true }).selectOption('typed')
    await dialog.getByLabel('Storage system').fill('10.0.0.5:3260,-1, 10.0.1.5')
    await dialog.getByLabel('Target name').fill('iqn.2015-1.example:RAID.data1')
    await dialog.getByLabel('Connect all 3 hosts').uncheck()
    await at.visitor.screenshot('e2e enter the name of a target')
    await dialog.getByRole('button', { name: 'Connect', exact: true }).click()
    await dialog.waitFor({ state: 'detached' })
    await page.getByText('10.0.1.5:3260').waitFor()
  })

  it('add, edit and remove an NVMe subsystem', async () => {
    const { page } = at.visitor
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
    const table = page.getByRole('region', { name: 'NVMe subsystems' })
    await click('Add subsystem…')
    await page.getByLabel('Storage system').fill('array.example')
    await at.visitor.screenshot('e2e NVMe discovery')
    await click('Discover')
    await click('Add')
    await table.getByText('Connected', { exact: true }).nth(2).waitFor()
    await click('Edit flash')
    await page.getByLabel('Portals').fill('192.0.2.10, array.example')
    await click('Save')
    await page.getByText('not a host name').first().waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await page.getByLabel('Portals').fill('192.0.2.10, 192.0.2.11:4421')
    await click('Save')
    await table.getByText('192.0.2.11:4421 is not responding').nth(2).scrollIntoViewIfNeeded()
    await at.visitor.screenshot('e2e NVMe subsystems')
    await click('Remove flash')
    await click('Remove')
    await page.getByText('No subsystems.').waitFor()
  })

  it('take over the disk of another host after it was released', async () => {
    const { page } = at.visitor
    await page.goto('/pools')
    await page.getByRole('button', { name: 'Create pool' }).click()
    const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
    const disk = dialog.getByRole('radio', { name: /^Simulated array/ })
    await dialog.getByText('Its pool was last used by another host').scrollIntoViewIfNeeded()
    expect(await disk.count()).toBe(0)
    await at.visitor.screenshot('e2e a disk with the pool of another host')
    await dialog.getByRole('button', { name: 'Release…' }).click()
    const question = page.getByRole('alertdialog')
    await question.getByRole('textbox').fill('dm-uuid-mpath-36001405000000002')
    await question.getByRole('button', { name: 'Release' }).click()
    await disk.check()
  })

  it('list the disks of a host, and erase one that is not in use', async () => {
    const { page } = at.visitor
    await page.goto(`/hosts/${(await at.hostNamed('sim-host')).id}?tab=disks`)
    await page.getByText('Holds sdb1 "photos" (ntfs)').waitFor()
    await at.visitor.screenshot('e2e disks of a host')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await page.getByRole('button', { name: 'Erase partitions of /dev/sdb…' }).click()
    const question = page.getByRole('alertdialog')
    await question.getByRole('textbox').fill('ata-Simulated_HDD_PHOTOS')
    await question.getByRole('button', { name: 'Erase' }).click()
    await page.getByText('Holds sdb1 "photos" (ntfs)').waitFor({ state: 'detached' })
  })
})
