import { describe, expect, it } from 'vitest'
import { fixture } from './fixture.ts'

describe('host networks', () => {
  const at = fixture({ setUp: true })
  const button = (name: string) => at.visitor.page.getByRole('button', { name, exact: true })
  const dialog = () => at.visitor.page.getByRole('dialog')
  const confirmChange = async () => {
    await button('Confirm change').click()
    await at.visitor.page.getByText('This page shows the pending change').waitFor({ state: 'hidden' })
    await expect.poll(() => button('Create uplink').isEnabled(), { timeout: 30_000 }).toBe(true)
  }

  it('get a bond on all hosts', async () => {
    const { page } = at.visitor
    await at.whenOnline(3)
    await page.goto('/host-networks')
    await button('Create uplink').click()
    await dialog().getByLabel('Name').fill('fast')
    for (const name of ['enp66s0f0', 'enp66s0f1']) await dialog().getByRole('checkbox', { name }).first().check()
    await button('Use on all hosts').click()
    await dialog().getByLabel('Bond mode').selectOption('802.3ad')
    await at.visitor.screenshot('e2e create an uplink')
    await button('Apply').click()
    await confirmChange()
    await page.getByRole('row', { name: /^fast Active enp66s0f0, enp66s0f1 802.3ad/ }).waitFor()
  })

  it('are tested while they are pending, and a faulty link is named', async () => {
    const { page } = at.visitor
    await button('Create host network').click()
    await dialog().getByLabel('Name').fill('iSCSI-A')
    await dialog().getByRole('checkbox', { name: 'Storage' }).check()
    await dialog().getByLabel('Uplink', { exact: true }).selectOption('fast')
    await dialog().getByLabel('VLAN').fill('30')
    await dialog().getByLabel('MTU').fill('9000')
    await dialog().getByLabel('Subnet', { exact: true }).fill('192.0.2.0/24')
    await dialog().getByLabel('First address').fill('10.30.0.99')
    await dialog().getByLabel('Last address').fill('10.30.0.120')
    await button('Assign from range').click()
    await button('Apply').click()
    await dialog().getByText('overlaps with the management network').first().waitFor()
    await dialog().getByLabel('Subnet', { exact: true }).fill('10.30.0.0/255.255.255.0')
    await at.visitor.screenshot('e2e create a host network')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await button('Apply').click()
    await button('Confirm change').waitFor()
    await button('Run test').click()
    await page.getByText(/Packets of 9000 bytes are lost to and from .*\(enp66s0f0, enp66s0f1\)/).waitFor()
    await confirmChange()
  })

  it('appear in the topology, with the bridged networks of their uplink', async () => {
    const { page } = at.visitor
    await page.goto('/networks')
    await button('Create network').click()
    await dialog().getByLabel('Name').fill('servers')
    await dialog().getByLabel('Uplink', { exact: true }).selectOption('fast')
    await dialog().getByRole('button', { name: 'Create network' }).click()
    await page.getByRole('row', { name: /^servers/ }).waitFor()
    await page.getByRole('link', { name: 'Host networks' }).click()
    const uplink = page.getByRole('region', { name: 'fast', exact: true })
    for (const text of ['10.30.0.99 · VLAN 30 · MTU 9000', 'servers', 'Bond, 802.3ad', 'enp66s0f1'])
      await uplink.getByText(text).waitFor()
    await uplink.scrollIntoViewIfNeeded()
    await at.visitor.screenshot('e2e host networks')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })
})
