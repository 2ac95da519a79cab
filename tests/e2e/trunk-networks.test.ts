import { describe, expect, it } from 'vitest'
import { fixture } from './fixture.ts'

describe('a bridged network', () => {
  const at = fixture({ setUp: true })

  it('is a trunk only by choice', async () => {
    const { page } = at.visitor
    await page.goto('/networks')
    await page.getByRole('button', { name: 'Create network' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Name').fill('firewall')
    await dialog.getByRole('textbox', { name: 'VLAN' }).fill('4095')
    await dialog.getByText('This creates a trunk of all VLANs.').waitFor()
    await dialog.getByRole('switch', { name: 'Trunk' }).click()
    await dialog.getByLabel('Allowed VLANs').fill('30-20')
    await dialog.getByRole('button', { name: 'Create network' }).click()
    await dialog.getByText('Write the range 30-20 as 20-30.').waitFor()
    await dialog.getByLabel('Allowed VLANs').fill('20-30, 10')
    await at.visitor.screenshot('e2e create a trunk')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await dialog.getByRole('button', { name: 'Create network' }).click()
    await page
      .getByRole('row', { name: /^firewall/ })
      .getByText('Trunk of VLANs 10, 20-30')
      .waitFor()
    await at.visitor.screenshot('e2e networks with a trunk')
  })
})
