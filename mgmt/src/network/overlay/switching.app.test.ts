import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'
import { holderStore } from './virtual/holder.store.ts'

const patient = { timeout: 30_000 }
let app: Awaited<ReturnType<typeof testApp>>
let headers: Record<string, string>

const send = (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, payload?: object) =>
  app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.body && response.json())
async function createVm(name: string, ...nics: object[]) {
  const { taskId } = await send('POST', 'vms', { name, nics, disks: [], start: true })
  expect(await app.deps.core.tasks.wait(taskId)).toMatchObject({ status: 'succeeded' })
}
const adapterOf = async (vm: string) => (await send('GET', `vms/${vm}`)).config.nics[0].id
const changeAdapter = async (vm: string, change: object) =>
  await send('PATCH', `vms/${vm}/nics/${await adapterOf(vm)}`, change)

/** Each end is an address or the name of a VM. */
async function trace(from: string, to: string, more = '') {
  const end = async (text: string) => (/^\d/.test(text) ? `Address=${text}` : `Adapter=${await adapterOf(text)}`)
  const { verdict, steps } = await send('GET', `network-trace?from${await end(from)}&to${await end(to)}&port=80${more}`)
  return [verdict, ...steps.map(({ text }: { text: string }) => text)].join(' ')
}

beforeAll(async () => {
  app = await testApp()
  headers = { ...(await app.token('administrator')), 'if-match': '*' }
  for (const [index, name] of ['front', 'back'].entries())
    await send('POST', 'networks', { name, config: { type: 'overlay', subnet: `10.90.${index + 1}.0/24` } })
  const uplink = { networkId: 'uplink', address: '203.0.113.10/24', gateway: '203.0.113.1' }
  await send('POST', 'routers', { name: 'edge', networkIds: ['front', 'back'], uplink })
  await createVm('web', { networkId: 'front' })
})
afterAll(async () => await app.close())

describe('a layer-2 overlay', () => {
  it('connects its VMs without giving them addresses', async () => {
    const created = await send('POST', 'networks', { name: 'lan', config: { type: 'layer2' } })
    expect(created).toMatchObject({ config: { mtu: 1500 }, state: { status: 'active', gateway: null } })
    for (const name of ['desktop', 'printer']) await createVm(name, { networkId: 'lan' })
    expect((await send('GET', 'network-adapters?vmId=desktop')).items).toMatchObject([{ addresses: [] }])
    expect(await trace('desktop', 'printer')).toMatch(/^passes.*Both ends are in lan/)
  })

  it('only leads elsewhere through a VM', async () => {
    expect(await trace('desktop', 'web')).toMatch(/^blocked.*No VM connects/)
    await createVm('firewall', { networkId: 'lan' }, { networkId: 'uplink' })
    expect(await trace('desktop', '198.51.100.7')).toMatch(/^unknown.*such as firewall/)
  })

  it('refuses what needs a subnet, and changes that would disconnect its VMs', async () => {
    expect((await send('PATCH', 'routers/edge', { networkIds: ['lan'] })).message).toContain('no subnet to route')
    expect((await changeAdapter('desktop', { fixedAddress: '10.1.1.1' })).message).toContain('in the guest')
    expect((await send('PATCH', 'networks/lan', { config: { type: 'layer2', mtu: 1400 } })).message).toContain(
      'must stay 1500',
    )
    expect((await send('DELETE', 'networks/lan')).code).toBe('in_use')
  })
})

describe('a virtual address', () => {
  const floating = { address: '203.0.113.11', targetAddress: '10.90.2.50' }
  const state = async () => (await send('GET', 'routers/edge')).state
  const expectActive = async (vm: string) => {
    const virtualAddresses = [{ address: '10.90.2.50', activeVmId: (await send('GET', `vms/${vm}`)).id }]
    await expect.poll(state, patient).toMatchObject({ status: 'active', virtualAddresses })
    expect(await trace('web', '10.90.2.50')).toMatch(/^passes/)
    expect(await trace('198.51.100.7', floating.address)).toMatch(new RegExp(`^passes.*leads to ${vm}`))
    expect(await trace('web', '172.16.0.9')).toMatch(new RegExp(`^passes.*leads to ${vm}`))
  }

  it('can have a floating IP and a route before a guest announces it', async () => {
    for (const name of ['lb-1', 'lb-2']) {
      await createVm(name, { networkId: 'back' })
      await changeAdapter(name, { addresses: ['10.90.2.50'], connected: false })
    }
    const routes = [{ destination: '172.16.0.0/16', nextHop: '10.90.2.50' }]
    await send('PATCH', 'routers/edge', { floatingIps: [floating], routes })
    const problem = 'No VM has announced the virtual address 10.90.2.50. Check the guests that share it.'
    await expect.poll(state, patient).toMatchObject({ status: 'degraded', problem })
    expect(await trace('web', '10.90.2.50')).toMatch(/^blocked.*No VM has announced/)
  })

  it('takes them along to the VM that announces it', async () => {
    await changeAdapter('lb-2', { connected: true })
    await expectActive('lb-2')
    await changeAdapter('lb-1', { connected: true })
    await expectActive('lb-1')
    expect(await trace('web', 'lb-2', '&toAddress=10.90.2.50')).toMatch(/^blocked.*Another VM has/)
  })

  it.each([
    [{ targetAddress: '10.90.2.50' }, 'already has a floating IP'],
    [{ targetAddress: '10.90.2.51' }, 'that is declared'],
    [{ targetAddress: '10.90.1.2' }, 'is assigned to "web"'],
    [{ targetAddress: '10.90.2.51', vmId: 'web' }, 'not both'],
  ])('refuses another floating IP for %o', async (target, message) => {
    const floatingIps = [floating, { address: '203.0.113.12', ...target }]
    expect((await send('PATCH', 'routers/edge', { floatingIps })).message).toContain(message)
  })

  it('stays with the last VM that declares it, and is then forgotten', async () => {
    await changeAdapter('lb-1', { addresses: [] })
    expect(await trace('198.51.100.7', floating.address)).toMatch(/^passes.*leads to lb-2/)
    await expect.poll(holderStore(app.deps.core.store).list, patient).toEqual([])
    await changeAdapter('lb-2', { addresses: [] })
    expect((await state()).problem).toContain('10.90.2.50, which no network adapter declares')
  })

  it('is each address of a subnet that VMs share, up to a limit', async () => {
    for (const name of ['lb-1', 'lb-2']) await changeAdapter(name, { addresses: ['10.90.2.128/25', '10.90.2.50'] })
    const addresses = (await state()).virtualAddresses.map(({ address }: { address: string }) => address)
    expect([addresses.length, ...addresses.slice(0, 2)]).toEqual([64, '10.90.2.50', '10.90.2.128'])
  })
})
