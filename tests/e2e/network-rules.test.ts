import { describe, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

describe('the forms for a network that comes from NSX', () => {
  const at = fixture({ setUp: true })
  const dialog = () => at.visitor.page.getByRole('dialog')
  const click = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).first().click()
  const row = (name: RegExp) => at.visitor.page.getByRole('row', { name }).waitFor()
  const fill = async (values: Record<string, string>) => {
    for (const [name, value] of Object.entries(values))
      await dialog().getByRole('textbox', { name, exact: true }).fill(value)
  }
  const submit = async (name: string, picture: string) => {
    await at.visitor.screenshot(`e2e rules ${picture}`)
    await dialog().getByRole('button', { name, exact: true }).click()
    await dialog().waitFor({ state: 'hidden' })
  }

  it('take a public subnet, its gateway and DHCP options', async () => {
    await at.visitor.page.goto('/networks')
    await click('Create network')
    await dialog()
      .getByRole('radio', { name: /^Overlay/ })
      .click()
    await dialog().getByText('DHCP options').click()
    await fill({
      Name: 'dmz',
      Subnet: '198.51.100.0/24',
      Gateway: '198.51.100.254/24',
      'Search domains': 'A.example., b.example',
    })
    await dialog().getByText('This is a public subnet').waitFor()
    await submit('Create network', 'network')
    expect(await at.api.get('/api/v1/networks/dmz')).toMatchObject({
      config: { gateway: '198.51.100.254', searchDomains: ['a.example', 'b.example'] },
    })
  })

  it('disable NAT, forward a range, and enable session affinity', async () => {
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name: 'pbx', disks: [], nics: [{ networkId: 'dmz' }] }))
    const { id } = await at.api.post<{ id: string }>('/api/v1/routers', {
      name: 'edge',
      networkIds: ['dmz'],
      uplink: { networkId: 'uplink', address: '203.0.113.10/24', gateway: '203.0.113.1' },
      loadBalancers: [{ name: 'shop', address: '203.0.113.11', port: 80, tags: ['web'] }],
    })
    await at.visitor.page.goto(`/routers/${id}`)
    await click('Edit')
    await dialog().getByRole('switch', { name: /^NAT/ }).click()
    await submit('Save', 'router')
    await at.visitor.page.getByText('Disabled: VMs keep their addresses').waitFor()
    await click('Add port forward')
    await fill({ Port: '10000 - 20000' })
    await dialog().getByRole('combobox', { name: 'Virtual machine' }).fill('pbx')
    await at.visitor.page.getByRole('option', { name: 'pbx' }).click()
    await submit('Add', 'range')
    await row(/^TCP 203.0.113.10:10000-20000 pbx 10000-20000/)
    await click('Edit shop')
    await dialog().getByRole('switch', { name: 'Session affinity' }).click()
    await submit('Save', 'affinity')
    await row(/^shop .* with session affinity/)
  })

  it('move a router to another subnet together with its entries', async () => {
    await click('Edit')
    await fill({
      'External address': '192.0.2.10/24',
      Gateway: '192.0.2.1',
      'New address of the load balancer shop': '192.0.3.11',
    })
    await click('Save')
    await dialog().getByRole('alert').filter({ hasText: '192.0.3.11 is not a host address' }).waitFor()
    await at.visitor.screenshot('e2e rules refused address')
    expect(await at.visitor.findingsInBothThemes()).toEqual([])
    await fill({ 'New address of the load balancer shop': '192.0.2.11' })
    await submit('Save', 'moved')
    await row(/^shop TCP 192.0.2.11:80/)
  })

  it('create a mandatory group with a deny rule', async () => {
    await at.visitor.page.goto('/security-groups')
    await click('Create mandatory group')
    await fill({ Name: 'no-mail' })
    await dialog()
      .getByRole('radio', { name: /^All projects/ })
      .click()
    await submit('Create', 'mandatory')
    await click('Add outbound rule')
    await fill({ 'TCP ports': '25', Priority: '20' })
    await submit('Add', 'deny')
    await row(/^TCP 25 anywhere Deny 20/)
    await row(/^pbx dmz Enforced/)
    await at.visitor.screenshot('e2e rules group')
  })

  it('add a route to a storage network', async () => {
    await at.visitor.page.goto('/host-networks')
    await click('Create host network')
    await dialog().getByRole('checkbox', { name: 'Storage' }).check()
    await dialog().getByPlaceholder('Not connected').first().fill('10.30.0.11')
    await click('Add route')
    await fill({ Name: 'san', Subnet: '10.30.0.0/24', Destination: '10.31.0.5', Gateway: '10.30.0.1' })
    await submit('Apply', 'storage')
    await row(/10.31.0.5\/32 via 10.30.0.1/)
  })
})
