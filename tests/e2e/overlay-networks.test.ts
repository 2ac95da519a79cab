import { describe, expect, it } from 'vitest'
import { nameInWizard } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const SUBNET = '10.201.0.0/24'

describe('overlay networks', () => {
  const at = fixture({ setUp: true, seed: 2 })

  it('are created with a subnet of their own', async () => {
    const { page } = at.visitor
    await page.goto('/networks')
    await page.getByRole('button', { name: 'Create network' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('radio', { name: /^Overlay/ }).check()
    await dialog.getByLabel('Name').fill('app')
    await dialog.getByLabel('Subnet').fill('10.0.0.0/16')
    await dialog.getByRole('button', { name: 'Create network' }).click()
    await dialog.getByText('Choose a subnet between /17 and /29.').waitFor()
    await dialog.getByLabel('Subnet').fill(SUBNET)
    await dialog.getByText('The host of each VM is its gateway, 10.201.0.1.').waitFor()
    await at.visitor.screenshot('e2e create an overlay network')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Create network' }).click()
    const row = page.getByRole('row', { name: /^app/ })
    await row.getByText(SUBNET).waitFor()
    await row.getByText('Active').waitFor()
    await at.visitor.screenshot('e2e networks with an overlay')
  })

  it('give each VM an address, which it keeps while it is off', async () => {
    const { page } = at.visitor
    await nameInWizard(page, 'web')
    await page.getByRole('radio', { name: /^No media/ }).check()
    const network = page.getByLabel('Network of adapter 1')
    const option = network.getByRole('option').filter({ hasText: /^app / })
    await network.selectOption((await option.getAttribute('value')) ?? '')
    await at.visitor.screenshot('e2e new VM on an overlay network')
    await page.getByRole('button', { name: 'Create only' }).click()
    await page.getByRole('heading', { level: 1, name: 'web', exact: true }).waitFor()
    await page.getByText('10.201.0.2').first().waitFor()
    await at.visitor.screenshot('e2e VM on an overlay network')

    await page.goto('/networks')
    await page.getByRole('link', { name: 'app', exact: true }).click()
    await page.getByRole('row', { name: /web/ }).getByText('10.201.0.2').waitFor()
    await at.visitor.screenshot('e2e overlay network')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })

  it('need no subnet on layer 2, and have no uplink then', async () => {
    const { page } = at.visitor
    await page.goto('/networks')
    await page.getByRole('button', { name: 'Create network' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('radio', { name: /^Layer-2 overlay/ }).check()
    await dialog.getByLabel('Name').fill('lan')
    await at.visitor.screenshot('e2e create a layer-2 overlay')
    await dialog.getByRole('button', { name: 'Create network' }).click()
    await page.getByRole('row', { name: /^lan/ }).getByText('No subnet').waitFor()
    await page.getByRole('link', { name: 'Topology' }).click()
    const link = page.getByRole('region', { name: 'No uplink' }).getByRole('link', { name: 'lan' })
    await link.scrollIntoViewIfNeeded()
    await at.visitor.screenshot('e2e topology with a layer-2 overlay')
    await link.click()
    await page.getByText('Set by the guests').waitFor()
  })

  it('give a floating IP to the virtual address of two VMs', async () => {
    const { page } = at.visitor
    for (const name of ['lb-1', 'lb-2']) {
      const vm = { name, disks: [], nics: [{ networkId: 'app', addresses: ['10.201.0.50'] }] }
      await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
    }
    const uplink = { networkId: 'uplink', address: '203.0.113.10/24', gateway: '203.0.113.1' }
    const { id } = await at.api.post<{ id: string }>('/api/v1/routers', { name: 'edge', networkIds: ['app'], uplink })
    await page.goto(`/routers/${id}`)
    await page.getByRole('row', { name: '10.201.0.50 lb-1 lb-2' }).waitFor()
    await page.getByRole('button', { name: 'Add floating IP' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Address', { exact: true }).fill('203.0.113.11')
    await dialog.getByRole('switch', { name: 'Follow a failover' }).click()
    await at.visitor.screenshot('e2e floating IP for a virtual address')
    await dialog.getByRole('button', { name: 'Add', exact: true }).click()
    await page.getByRole('row', { name: /^203.0.113.11 The VM that has 10.201.0.50/ }).waitFor()
    await at.visitor.screenshot('e2e router with a virtual address')
  })
})
