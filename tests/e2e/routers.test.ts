import { createPrivateKey, createPublicKey } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import type { Vpn } from '../../mgmt/src/network/routers/vpn/vpn.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

/** What precedes an X25519 key in PKCS #8 (RFC 8410). */
const PKCS8 = Buffer.from('302e020100300506032b656e04220420', 'hex')
function publicKeyOf(privateKey: string): string {
  const key = createPrivateKey({
    key: Buffer.concat([PKCS8, Buffer.from(privateKey, 'base64')]),
    format: 'der',
    type: 'pkcs8',
  })
  return createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32).toString('base64')
}

describe('a router', () => {
  const at = fixture({ setUp: true })
  const press = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).first().click()
  const dialog = () => at.visitor.page.getByRole('dialog')
  const field = (label: string) => dialog().getByLabel(label, { exact: true })
  const fill = async (values: Record<string, string>) => {
    for (const [label, value] of Object.entries(values)) await field(label).fill(value)
  }
  const submit = async (name: string) => {
    await press(name)
    await dialog().waitFor({ state: 'hidden' })
  }
  const chooseVm = async (name: string) => {
    await dialog().getByRole('combobox', { name: 'Virtual machine' }).fill(name)
    await at.visitor.page.getByRole('option', { name }).click()
  }
  const row = (name: RegExp) => at.visitor.page.getByRole('row', { name })

  it('is created with its networks and an uplink', async () => {
    for (const [index, tier] of ['front', 'back'].entries()) {
      await at.api.post('/api/v1/networks', { name: tier, config: { type: 'overlay', subnet: `10.90.${index}.0/24` } })
      const vm = { name: `shop-${tier}`, tags: ['shop'], disks: [], nics: [{ networkId: tier }], start: index === 0 }
      await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
    }
    await at.visitor.page.goto('/routers')
    await press('Create router')
    for (const name of ['front', 'back']) await dialog().getByRole('checkbox', { name }).check()
    await field('Uplink network').selectOption({ label: 'uplink (No VLAN)' })
    await fill({ Name: 'edge', 'External address': '203.0.113.10/24', Gateway: '203.0.113.1' })
    await at.visitor.screenshot('e2e create a router')
    await submit('Create')
    await at.visitor.page.getByRole('heading', { name: 'edge' }).waitFor()
  })

  it('gets a load balancer, a floating address, a forward and a route', async () => {
    await at.api.post('/api/v1/projects', { name: 'lab' })
    await press('Add load balancer')
    await fill({ Name: 'www', Port: '80', 'Backend tags': 'shop' })
    await at.visitor.page.keyboard.press('Enter')
    await field('Health check').selectOption('HTTP request')
    await dialog().getByText('currently 2').waitFor()
    await at.visitor.screenshot('e2e add a load balancer')
    await submit('Add')
    await row(/^www TCP 203.0.113.10:80 shop in project default .*shop-front/).waitFor()

    await press('Add load balancer')
    await fill({ Name: 'trial', Port: '81', 'Backend tags': 'shop' })
    await at.visitor.page.keyboard.press('Enter')
    await field('Backend project').selectOption('lab')
    await dialog().getByText('currently 0').waitFor()
    await submit('Add')
    await row(/^trial .* shop in project lab .*No matching VM/).waitFor()

    await press('Add floating IP')
    await fill({ Address: '203.0.113.1' })
    await chooseVm('shop-front')
    await press('Add')
    await dialog().getByText('203.0.113.1 belongs to the gateway').first().waitFor()
    expect(await field('Address').getAttribute('aria-invalid')).toBe('true')
    await fill({ Address: '203.0.113.11' })
    await submit('Add')
    await row(/^203.0.113.11 shop-front/).waitFor()

    await press('Add port forward')
    await fill({ Port: '2222', 'Target port': '22' })
    await chooseVm('shop-back')
    await submit('Add')
    await row(/^TCP 203.0.113.10:2222 shop-back 22/).waitFor()

    await press('Add static route')
    await fill({ Destination: '172.16.0.0/255.255.0.0', 'Next hop': '203.0.113.2' })
    await submit('Add')
    await row(/^172.16.0.0\/16 203.0.113.2/).waitFor()
    await row(/GET \/ shop-front Healthy shop-back Unhealthy/).waitFor()
    await at.visitor.screenshot('e2e a router')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
  })

  it('has entries that can be changed and deleted', async () => {
    await press('Edit 203.0.113.11')
    await chooseVm('shop-back')
    await submit('Save')
    await row(/^203.0.113.11 shop-back/).waitFor()
    await press('Delete 172.16.0.0/16')
    await at.visitor.page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
    await at.visitor.page.getByText('A static route sends').waitFor()
  })

  it('gets a VPN with a user, whose configuration has the matching key, and a site', async () => {
    await press('Create VPN')
    await fill({ Name: 'office', 'Public address': 'vpn.example.com' })
    await submit('Create')
    await press('Add user')
    await fill({ Name: 'ana-laptop' })
    await press('Add')
    await dialog().getByRole('img', { name: 'QR code' }).waitFor()
    await at.visitor.screenshot('e2e the configuration of a VPN user')
    const [download] = await Promise.all([at.visitor.page.waitForEvent('download'), press('Download')])
    const profile = await readFile(await download.path(), 'utf8')
    const { config, state } = await at.api.get<Vpn>('/api/v1/vpns/office')
    expect(download.suggestedFilename()).toBe('ana-laptop.conf')
    expect(publicKeyOf(/PrivateKey = (.*)/.exec(profile)?.[1] ?? '')).toBe(config.peers[0]?.publicKey)
    expect(profile).toContain(`PublicKey = ${state.publicKey}\nEndpoint = vpn.example.com:51820`)
    await submit('Done')
    await row(/^ana-laptop Not connected 10.250.0.2/).waitFor()

    await press('Add site')
    await fill({ Name: 'branch', Subnets: '10.90.0.0/16', Endpoint: '198.51.100.7' })
    await press('Add')
    await dialog().getByText('overlaps with 10.90.0.0/24').first().waitFor()
    expect(await field('Subnets').getAttribute('aria-invalid')).toBe('true')
    const presharedKey = Buffer.alloc(32, 7).toString('base64')
    await dialog().getByRole('checkbox', { name: 'Use a preshared key' }).check()
    await dialog().getByLabel('Preshared key', { exact: true }).fill(presharedKey)
    await fill({ Subnets: '192.168.70.0/24' })
    await press('Add')
    await dialog().getByText(`PresharedKey = ${presharedKey}`).waitFor()
    await submit('Done')
    await row(/^branch Connected 10.250.0.3/).scrollIntoViewIfNeeded()
    await at.visitor.screenshot('e2e a VPN')
  })

  it('gives a complete configuration to a peer whose key is replaced', async () => {
    await press('Edit branch')
    await fill({ 'Public key': '' })
    await press('Save')
    await dialog()
      .getByText(/PresharedKey = \S{43}=/)
      .waitFor()
    await submit('Done')
  })

  it('says what keeps it and its networks from being deleted or changed', async () => {
    const { page } = at.visitor
    const question = page.getByRole('alertdialog')
    await press('Delete')
    await question.getByText('Delete the VPN first.').waitFor()
    await question.getByRole('button', { name: 'Close' }).last().click()
    await page.goto('/networks/front')
    await press('Edit')
    await fill({ Subnet: '10.95.0.0/24' })
    await dialog().getByRole('link', { name: 'shop-front' }).waitFor()
    await at.visitor.screenshot('e2e a subnet that is in use')
    await fill({ Subnet: '10.90.0.0/24' })
    await submit('Save changes')
    await press('Delete')
    await question.getByText('front cannot be deleted yet').waitFor()
    await at.visitor.screenshot('e2e a network that is in use')
    await question.getByRole('link', { name: 'shop-front' }).click()
    await page.getByRole('heading', { name: 'shop-front', level: 1 }).waitFor()
  })

  it('is in the topology, between its uplink and its networks', async () => {
    const { page } = at.visitor
    await page.goto('/networks/topology')
    await page.getByLabel('Find a VM or network').fill('shop')
    await page.getByRole('list', { name: 'Networks behind edge' }).getByRole('link', { name: 'shop-back' }).waitFor()
    await page.getByText('www: TCP 203.0.113.10:80').waitFor()
    await page.getByText('Peers connected: 1 of 2').waitFor()
    await at.visitor.screenshot('e2e a router in the topology')
  })
})
