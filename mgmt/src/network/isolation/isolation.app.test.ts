import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'

describe('projects in a shared network', () => {
  let app: Awaited<ReturnType<typeof testApp>>
  let administrator: Record<string, string>
  let member: Record<string, string>

  const send = (method: 'GET' | 'POST' | 'PATCH', path: string, payload?: object, headers = administrator) =>
    app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.json())
  const adapterOf = async (name: string) => (await send('GET', `network-adapters?vmId=${name}`)).items[0]
  const change = async (name: string, body: object, headers = administrator) =>
    await send('PATCH', `vms/${name}/nics/${(await adapterOf(name)).id}`, body, headers)

  beforeAll(async () => {
    app = await testApp()
    administrator = { ...(await app.token('administrator')), 'if-match': '*' }
    await send('POST', 'projects', { name: 'acme', networkIds: ['uplink', 'nat'] })
    const { secret } = await send('POST', 'tokens', { name: 'acme', role: 'none' })
    await send('POST', 'grants', { name: 'acme', tokenId: 'acme', roleId: 'administrator', projectId: 'acme' })
    member = { authorization: `Bearer ${secret}`, 'if-match': '*' }
    for (const [name, projectId, nic] of [
      ['db', 'default', { networkId: 'uplink', addresses: ['192.168.10.50'] }],
      ['shop', 'acme', { networkId: 'uplink' }],
      ['worker', 'acme', { networkId: 'nat' }],
    ] as const) {
      const { taskId } = await send('POST', 'vms', { name, projectId, nics: [nic], disks: [], start: true })
      expect(await app.deps.core.tasks.wait(taskId)).toMatchObject({ status: 'succeeded' })
    }
  })
  afterAll(async () => await app.close())

  it('cannot declare the addresses of each other', async () => {
    const refusal = await change('shop', { addresses: ['192.168.10.50'] }, member)
    expect(refusal).toMatchObject({ code: 'in_use', message: expect.stringContaining('another project') })
  })

  it('get the exception for MAC addresses only from an administrator', async () => {
    expect(await change('shop', { allowMacSpoofing: true }, member)).toMatchObject({ code: 'forbidden' })
    expect((await adapterOf('shop')).allowsMacSpoofing).toBeUndefined()
    await change('shop', { allowMacSpoofing: true })
    await change('shop', { name: 'front' }, member)
    await expect.poll(() => adapterOf('shop')).toMatchObject({ allowsMacSpoofing: true })
  })

  it('reach a private subnet through NAT only when an administrator has listed it', async () => {
    const query = `fromAdapter=${(await adapterOf('worker')).id}&toAddress=192.168.20.5&port=443`
    const verdict = async () => (await send('GET', `network-trace?${query}`)).verdict
    expect(await verdict()).toBe('blocked')
    const reachableSubnets = ['192.168.20.5/24']
    expect(await send('PATCH', 'projects/acme', { reachableSubnets }, member)).toMatchObject({ code: 'forbidden' })
    expect(await send('PATCH', 'projects/acme', { reachableSubnets: ['fd00::/8'] })).toMatchObject({
      code: 'invalid_request',
    })
    expect((await send('PATCH', 'projects/acme', { reachableSubnets })).config.reachableSubnets).toEqual([
      '192.168.20.0/24',
    ])
    await expect.poll(verdict).toBe('passes')
  })
})
