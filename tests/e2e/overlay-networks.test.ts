import { describe, expect, it } from 'vitest'
import { nameInWizard } from '../lib/flows.ts'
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
})
