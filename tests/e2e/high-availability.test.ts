import { afterAll, beforeAll, expect, it } from 'vitest'
import type { FailoverCapacity } from '../../mgmt/src/cluster/placement/failover-capacity.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { VmRecoveryPreview } from '../../mgmt/src/vms/failover/recovery.schema.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts, one of which fails. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
const find = async (name: string) =>
  (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items.find(vm => vm.name === name) ?? expect.fail(`no ${name}`)

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  const { id: hostId } = await at.hostNamed('bravo')
  for (const [name, disks] of [
    ['router', []],
    ['archive', [{ sizeGiB: 1 }]],
  ] as const) {
    await at.api.post('/api/v1/vms', { name, hostId, memoryMiB: 512, disks, nics: [], start: true })
    const runs = async () =>
      (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items.some(
        vm => vm.name === name && vm.state.power === 'running',
      )
    await until(`${name} runs`, runs)
  }
  await at.api.post('/api/v1/vms', { name: 'spare', hostId, memoryMiB: 512, disks: [], nics: [] })
})
afterAll(() => bravo?.stop())

it('high availability is switched on, and each VM says whether it is protected', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=availability')
  const card = page.getByRole('region', { name: 'High availability' })
  await card.getByRole('switch', { name: /^Restart virtual machines on other hosts/ }).click()
  await page.getByRole('button', { name: 'Enable for 1 of 2 VMs' }).click()
  await card.getByText('If alpha fails, there is no failover', { exact: false }).waitFor()
  await card.getByRole('row', { name: 'bravo 1 Hardware 20 s –' }).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('high availability')

  await page.goto(`/vms/${(await find('archive')).id}`)
  await page.getByText('Not protected. The volume', { exact: false }).waitFor()
  await page.goto('/vms')
  await page.getByRole('row', { name: /router.*Protected/ }).waitFor()
  await page.getByRole('row', { name: /archive.*Not protected/ }).waitFor()
  await at.visitor.screenshot('protected virtual machines')
})

it('shows the reserved memory, and enables admission control', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=availability')
  const card = page.getByRole('region', { name: 'Failover capacity' })
  await card.getByText('Reserved for failover').waitFor()
  await card.getByRole('switch', { name: /^Admission control/ }).click()
  const config = async () => (await at.api.get<FailoverCapacity>('/api/v1/cluster/failover-capacity')).config
  await until('it is enabled', async () => (await config()).admissionControl)
  await card.scrollIntoViewIfNeeded()
  await at.visitor.screenshot('failover capacity')
})

it('a BMC is added once its certificate is trusted, tested, and removed', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=availability')
  const card = page.getByRole('region', { name: 'BMC fencing' })
  await card.getByRole('button', { name: 'Add the BMC of bravo' }).click()
  const dialog = page.getByRole('dialog', { name: 'BMC of bravo' })
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click()
  await dialog.getByLabel('Address').fill('bravo-bmc:0')
  await dialog.getByLabel('User name').fill('fence')
  await dialog.getByLabel('Password').fill('wrong')
  await press('Save')
  await dialog.getByText('enter a port from 1 to 65535').first().waitFor()
  await dialog.getByLabel('Address').fill('https://bravo-bmc.example/login')
  await press('Save')
  await dialog.getByText('Verify the certificate of the BMC').waitFor()
  await at.visitor.screenshot('the certificate of a BMC')
  await press('Trust certificate')
  await dialog.getByText('The BMC rejected the user name or password.').waitFor()
  await dialog.getByLabel('Password').fill('correct')
  await press('Save')
  await card.getByRole('row', { name: /^bravo Redfish bravo-bmc.example Ready/ }).waitFor()
  await page.getByRole('row', { name: 'bravo 1 Hardware 7 s (BMC) –' }).waitFor()
  await card.getByRole('button', { name: 'Test the BMC of bravo' }).click()
  await page.getByText('alpha reached the BMC of bravo').first().waitFor()
  await at.visitor.screenshot('BMC fencing')
  await card.getByRole('button', { name: 'Remove the BMC of bravo' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Remove' }).click()
  await card.getByRole('row', { name: /^bravo – – Not configured/ }).waitFor()
})

it('storage fencing is enabled for a pool, and disabled', async () => {
  const { page } = at.visitor
  const source = { type: 'ceph', monitors: ['192.0.2.5'], user: 'vms', pool: 'vms' }
  await taskDone(at.api, await at.api.post('/api/v1/pools', { name: 'fast', source, key: `AQ${'A'.repeat(36)}==` }))
  await page.goto('/cluster?tab=availability')
  const card = page.getByRole('region', { name: 'Storage fencing' })
  for (const [action, status] of [
    ['Enable', 'Ready'],
    ['Disable', 'Disabled'],
  ] as const) {
    await card.getByRole('button', { name: `${action} storage fencing for fast` }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: action }).click()
    await card.getByRole('row', { name: `fast Ceph blocklist ${status}` }).waitFor()
    await at.visitor.screenshot(`storage fencing ${status}`)
  }
})

it('a VM is left out in its settings', async () => {
  const { page } = at.visitor
  await page.goto(`/vms/${(await find('router')).id}?tab=settings`)
  const toggle = page.getByRole('switch', { name: /^Restart on another host if this one fails/ })
  const save = async () => {
    await page.getByRole('button', { name: 'Save changes' }).click()
    await page.getByText('Settings of router saved').first().waitFor()
    // The form is reset to the saved settings, which would undo the next input.
    await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  }
  await toggle.uncheck()
  await save()
  await until('it is left out', async () => (await find('router')).state.highAvailability?.protected === false)
  await toggle.check()
  await save()
  await until('it is protected', async () => (await find('router')).state.highAvailability?.protected === true)
})

it('the protected VM of a failed host starts on the other one', async () => {
  const { page } = at.visitor
  const preview = `/api/v1/cluster/members/${(await at.hostNamed('bravo')).id}/vm-recovery`
  const isKnown = async () => (await at.api.get<VmRecoveryPreview>(preview)).vms.some(vm => !vm.mayBeRunning)
  await until('the spare VM is recorded as off', isKnown)
  // The page of a VM would fail to load from its host.
  await page.goto('/vms')
  await bravo.stop()
  await page.getByRole('row', { name: /router.*Running alpha/ }).waitFor({ timeout: 90_000 })
  expect((await find('archive')).state.hostName).toBe('bravo')
  await page.goto('/cluster')
  await page.getByText('bravo is not responding. The cluster loses quorum if one more host fails.').waitFor()
  await page.getByRole('tab', { name: 'High availability' }).click()
  const card = page.getByRole('region', { name: 'High availability' })
  await card
    .getByRole('row', { name: 'bravo 0 Hardware 20 s Not responding. Other hosts have taken over its protected VMs.' })
    .waitFor()
  await card.getByRole('row', { name: 'alpha 1 Hardware – –' }).waitFor()
  await at.visitor.screenshot('the cluster after a failover')
  await page.goto('/')
  const status = page.getByRole('region', { name: 'Status', exact: true })
  await status.getByRole('heading', { name: 'bravo is not responding' }).waitFor()
  await status.getByRole('link', { name: '2 VMs are unreachable' }).waitFor()
  await page
    .getByRole('region', { name: 'Host alpha' })
    .getByRole('link', { name: /^router: / })
    .waitFor()
  await page.getByRole('region', { name: 'Host bravo' }).getByRole('link', { name: 'archive: Unknown' }).waitFor()
  await at.visitor.screenshot('the map after a failover')
  await page.goto('/tasks')
  await page.getByText('Restart the VMs of bravo on other hosts').first().waitFor()
})

it('a VM that stayed on the failed host says why, and cannot be stopped', async () => {
  const { page } = at.visitor
  await page.goto(`/vms/${(await find('archive')).id}`)
  await page.getByText('Its host bravo is not responding').waitFor()
  await page.getByText(/^It cannot be restarted on another host\. .*archive-disk-1/).waitFor()
  await page.getByRole('link', { name: 'Show backups' }).waitFor()
  expect(await page.getByRole('button', { name: 'Stop', exact: true }).getAttribute('aria-disabled')).toBe('true')
  await page
    .getByRole('list', { name: 'Path of disk 1' })
    .getByRole('link', { name: /^bravo/ })
    .waitFor()
  await at.visitor.screenshot('a VM of a failed host')
})

it('a VM of the failed host that was off is recovered', async () => {
  const { page } = at.visitor
  await page.goto('/cluster')
  const recover = page.getByRole('button', { name: 'Recover VMs of bravo' })
  const actions = await recover.boundingBox()
  const outlook = await page.getByRole('columnheader', { name: 'If it fails' }).boundingBox()
  expect(outlook && outlook.x + outlook.width).toBeLessThan(actions?.x ?? 0)
  await at.visitor.screenshot('members with a failed host')
  await recover.click()
  const dialog = page.getByRole('dialog', { name: 'Recover the VMs of bravo' })
  await dialog.getByRole('checkbox', { name: /^spare.*Off\. New host: alpha/, checked: true }).waitFor()
  await dialog.getByRole('checkbox', { name: /^archive.*Only its host has/, disabled: true }).waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('recover the VMs of a failed host')
  await dialog.getByRole('button', { name: 'Recover 1 VM' }).click()
  await until('it belongs to alpha', async () => (await find('spare')).state.hostName === 'alpha')
})
