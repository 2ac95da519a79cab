import { describe, expect, it } from 'vitest'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

describe('security groups', () => {
  const at = fixture({ setUp: true })
  const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })
  const dialog = () => at.visitor.page.getByRole('dialog')
  const submit = async (name: string) => {
    await dialog().getByRole('button', { name, exact: true }).click()
    await dialog().waitFor({ state: 'hidden' })
  }
  const row = (table: string, name: RegExp) =>
    at.visitor.page.getByRole('region', { name: `${table}, table` }).getByRole('row', { name })
  const choose = async (label: string, text: string) => {
    await at.visitor.page.getByRole('combobox', { name: label, exact: true }).fill(text)
    await at.visitor.page.getByRole('option', { name: text }).click()
  }

  it('are created for a tag, with presets, and their members get addresses', async () => {
    const { page } = at.visitor
    const { items } = await at.api.get<{ items: Network[] }>('/api/v1/networks?exactName=uplink')
    for (const name of ['shop-web', 'shop-db']) {
      const vm = { name, tags: [name], disks: [], nics: [{ networkId: items[0]?.id }], start: true }
      await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
    }
    await page.goto('/security-groups')
    await button('Create security group').first().click()
    await dialog().getByLabel('Name').fill('web')
    await dialog().getByLabel('VMs with these tags').fill('shop-web')
    await page.keyboard.press('Enter')
    await dialog().getByRole('checkbox', { name: 'HTTP and HTTPS' }).check()
    await dialog().getByText('This applies to 1 running VM at once').waitFor()
    await at.visitor.screenshot('e2e create a security group')
    await submit('Create')
    await row('Inbound rules', /^TCP 80, 443 HTTP and HTTPS anywhere/).waitFor()
    await button('Declare addresses of shop-web on uplink').click()
    await dialog().getByLabel('IPv4 and IPv6 addresses').fill('192.0.2.10/24 2001:DB8::10')
    await submit('Save')
    await row('Members', /^shop-web uplink Enforced 192.0.2.10, 2001:db8::10/).waitFor()
  })

  it('get rules that name another group', async () => {
    const { page } = at.visitor
    await page.goto('/security-groups')
    await button('Create security group').click()
    await dialog().getByLabel('Name').fill('db')
    await choose('Further VMs', 'shop-db')
    await submit('Create')
    await button('Add inbound rule').click()
    await dialog().getByLabel('TCP ports').fill('70000')
    await button('Add').click()
    await dialog().getByText('Ports go from 1 to 65535.').waitFor()
    await dialog().getByLabel('Service').selectOption('PostgreSQL')
    await dialog().getByLabel('Source').selectOption({ label: 'Members of web' })
    await submit('Add')
    await row('Inbound rules', /^TCP 5432 PostgreSQL members of web/).waitFor()
    await at.visitor.screenshot('e2e a security group')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })

  it('get rules for other protocols, and for ranges of addresses', async () => {
    await button('Add inbound rule').click()
    await dialog().getByLabel('Service').selectOption('Other protocol')
    await dialog().getByRole('textbox', { name: 'Protocol' }).fill('89')
    await dialog().getByLabel('Source').selectOption({ label: 'Addresses or subnets' })
    await dialog().getByRole('textbox', { name: 'Addresses' }).fill('10.0.0.5/24')
    await button('Add').click()
    await dialog().getByText('Enter 10.0.0.5 for that address alone, or 10.0.0.0/24').waitFor()
    await dialog().getByRole('textbox', { name: 'Addresses' }).fill('10.0.0.10 - 10.0.0.12')
    await submit('Add')
    await row('Inbound rules', /^OSPF 10.0.0.10\/31, 10.0.0.12/).waitFor()
  })

  it('are explained by a trace', async () => {
    const { page } = at.visitor
    await page.goto('/network-trace')
    await choose('Source VM', 'shop-web')
    await choose('Destination VM', 'shop-db')
    await button('Trace').click()
    await page.getByText('No rule of db allows TCP 443 from 192.0.2.10.').waitFor()
    await at.visitor.screenshot('e2e a trace')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await page.getByLabel('Port').fill('5432')
    await button('Trace').click()
    await page.getByText('Allowed by the rule "TCP 5432 from members of web" of db.').waitFor()
    await page.getByRole('link', { name: 'Open the security group' }).last().click()
    await page.getByRole('heading', { name: 'db', level: 1 }).waitFor()
    await page.goBack()
    await page.getByText('Allowed by the rule "TCP 5432 from members of web" of db.').waitFor()
  })

  it('are shown in the topology, with the networks and the status of their VMs', async () => {
    const { page } = at.visitor
    await page.goto('/networks')
    await page.getByRole('link', { name: 'Topology', exact: true }).click()
    await page.getByLabel('Find a VM or network').fill('shop')
    const vms = page
      .getByRole('region', { name: 'Management uplink', exact: true })
      .getByRole('list', { name: 'VMs in uplink', exact: true })
      .getByRole('listitem')
    const shown = async () => (await vms.allInnerTexts()).map(text => text.replaceAll(/\s+/g, ' '))
    await expect.poll(shown).toEqual(['shop-db Running db', 'shop-web Running web'])
    await at.visitor.screenshot('e2e the topology')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await page.getByLabel('Show', { exact: true }).selectOption({ label: 'Members of web' })
    await expect.poll(shown).toEqual(['shop-web Running web'])
    await page.getByLabel('Find a VM or network').fill('shop-db')
    await page.getByText('Nothing matches').waitFor()
  })
})
