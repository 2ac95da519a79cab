import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { readLine } from '../../core/lib/read-line.ts'
import type { Change } from '../../host/changes/change.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import { uplinkBridgeOf } from './devices.rules.ts'
import type { HostNetworkOverview } from './host-network.schema.ts'

const PATH = '/cluster/host-networks'
const SOON = { timeout: 30_000 }
const NAMES = ['alpha', 'bravo']

/** Hosts are given by name. */
const configWith = (second: string, purposes = ['storage']) => ({
  uplinks: [{ name: 'fast', hosts: NAMES.map(hostId => ({ hostId, interfaces: ['enp66s0f0'] })) }],
  networks: [
    {
      name: 'storage',
      purposes,
      uplink: 'fast',
      mtu: 9000,
      subnet: '10.30.0.0/24',
      hosts: [
        { hostId: 'alpha', address: '10.30.0.11' },
        { hostId: 'bravo', address: second },
      ],
    },
  ],
})

describe('the host networks of a cluster', () => {
  let cluster: Awaited<ReturnType<typeof testCluster>>
  let alpha: TestHost
  let bravo: TestHost
  let api: ApiClient
  let ofBravo: ApiClient

  beforeAll(async () => {
    cluster = await testCluster(NAMES)
    ;[alpha, bravo] = cluster.hosts as [TestHost, TestHost]
    const credentials = await alpha.token('administrator')
    api = apiClient(alpha, credentials)
    ofBravo = apiClient(bravo, credentials)
  }, 120_000)
  afterAll(() => cluster.close())

  const changes = () => alpha.deps.features.changes.service
  const becomes = (id: string, status: Change['status']) =>
    vi.waitFor(() => {
      expect(changes().get(id).status).toBe(status)
      return changes().get(id)
    }, SOON)
  const propose = async (config: object): Promise<string> => {
    const response = await api.send('PUT', PATH, { config })
    expect(response.statusCode, response.body).toBe(202)
    return response.json().id
  }
  const confirm = async (id: string) => {
    await becomes(id, 'waiting')
    return await changes().confirm(id, performance.now())
  }
  const refusal = async (response: ReturnType<ApiClient['send']>) => {
    const { code, message } = (await response).json()
    return `${code}: ${message}`
  }
  const untilBravoUses = (address: string) =>
    vi.waitFor(() => expect(bravo.deps.features.hostNetworks.service.addresses()).toContain(address), SOON)

  it('are pending on all hosts, and block other changes, until they are confirmed', async () => {
    const id = await propose(configWith('10.30.0.12'))
    await becomes(id, 'waiting')
    const seen: HostNetworkOverview = await ofBravo.get(PATH)
    expect(seen).toMatchObject({ config: { networks: [] }, pending: { networks: [{ name: 'storage' }] } })
    expect(seen.hosts.map(({ state }) => state?.networks[0]?.status)).toEqual(['active', 'active'])
    expect(await refusal(ofBravo.send('PUT', PATH, { config: {} }))).toContain('is pending')
    const bridged = { name: 'early', config: { type: 'bridged', uplink: 'fast' } }
    expect(await refusal(api.send('POST', '/networks', bridged))).toContain('part of a pending change')
    await confirm(id)
    expect(await ofBravo.get(PATH)).toMatchObject({ config: { networks: [{ name: 'storage' }] }, pending: null })
    expect(await refusal(api.send('PUT', PATH, { config: {} }, { 'if-match': '"1"' }))).toMatch(/^etag_mismatch/)
  })

  it('are tested while they are pending, and reverted on all hosts', async () => {
    const id = await propose(configWith('10.30.0.99'))
    await becomes(id, 'waiting')
    const { findings } = (await api.send('POST', `${PATH}/actions/test`, { addresses: ['10.30.0.200'] })).json()
    expect(findings).toEqual([{ network: 'storage', hostId: bravo.id, message: expect.stringContaining('9000 bytes') }])
    const outside = api.send('POST', `${PATH}/actions/test`, { addresses: ['192.0.2.1'] })
    expect(await refusal(outside)).toContain('not an address in any host network')
    await api.send('POST', `/changes/${id}/actions/revert`)
    await becomes(id, 'reverted')
    await untilBravoUses('10.30.0.12')
  })

  it('are reverted at once when one host cannot apply them', async () => {
    const { reason } = await becomes(await propose(configWith('10.30.0.97')), 'reverted')
    expect(reason).toMatch(/on bravo: The settings are not applied: Open vSwitch is not responding$/)
    await untilBravoUses('10.30.0.12')
  })

  it('give migrations the address of the peer, if that is their purpose', async () => {
    const paths = () => alpha.deps.features.hostNetworks.service.pathsTo(bravo.id, 'migration')
    expect(paths()).toEqual([])
    await confirm(await propose(configWith('10.30.0.12', ['migration'])))
    expect(paths()).toEqual([{ network: 'storage', address: '10.30.0.12' }])
  })

  it('carry the disks of a migration, and their failure does not count as one of the host', async () => {
    const { peers } = alpha.deps.features.cluster.service
    using paths = vi.spyOn(alpha.deps.features.hostNetworks.service, 'pathsTo')
    const sendOver = (address: string) => {
      paths.mockReturnValue([{ network: 'storage', address }])
      return peers.openStream(bravo.id, '/volumes/none', AbortSignal.timeout(SOON.timeout), 'migration')
    }
    // The hosts listen on the first loopback address only.
    await expect(sendOver('127.0.0.2')).rejects.toThrow('bravo cannot be reached over the host network "storage"')
    expect(peers.contactOf(bravo.id).responds).toBe(true)
    const stream = await sendOver('127.0.0.1')
    expect(await readLine(stream).finally(() => stream.destroy())).toBe('{}')
  })

  it('report the paths between hosts, if they are for cluster or overlay traffic', async () => {
    const paths = async () => ((await api.get(PATH)) as HostNetworkOverview).hosts[0]?.state?.paths
    expect(await paths()).toEqual([])
    const config = configWith('10.30.0.98', ['cluster', 'overlay'])
    const small = { ...config, networks: config.networks.map(network => ({ ...network, mtu: 1400 })) }
    expect(await refusal(api.send('PUT', PATH, { config: small }))).toContain('an MTU of at least 1500')
    await confirm(await propose(config))
    await expect.poll(paths, SOON).toMatchObject([
      { hostName: 'bravo', network: null, up: true, carries: ['cluster', 'overlay'] },
      { hostName: 'bravo', network: 'storage', up: false, carries: [] },
    ])
    await confirm(await propose(configWith('10.30.0.12')))
  })

  it('do not carry the confirmation of a change, which has to prove the management network', async () => {
    const id = await propose(configWith('10.30.0.12'))
    await becomes(id, 'waiting')
    using _ = vi.spyOn(bravo.deps.features.hostNetworks.service, 'lacksManagement').mockReturnValue(true)
    const response = ofBravo.send('POST', `/changes/${id}/actions/confirm`)
    expect(await refusal(response)).toContain('alpha is not responding on the management network')
    await confirm(id)
  })

  it('keep an uplink that a bridged network uses', async () => {
    const create = (uplink: string) =>
      api.send('POST', '/networks', { name: 'vms', config: { type: 'bridged', uplink } })
    expect(await refusal(create('slow'))).toContain('There is no uplink "slow"')
    const { id, state } = (await create('fast')).json()
    expect(state).toMatchObject({ status: 'active', bridge: uplinkBridgeOf('fast') })
    expect(await bravo.deps.features.networks.service.attachment(id)).toMatchObject({ bridge: uplinkBridgeOf('fast') })
    expect(await refusal(api.send('PUT', PATH, { config: {} }))).toMatch(/^in_use: .*"vms"/)
  })

  it('cannot be confirmed once a host is cut off', async () => {
    const id = await propose(configWith('10.30.0.13'))
    await becomes(id, 'waiting')
    await bravo.cutOff()
    await expect(confirm(id)).rejects.toThrow('is being reverted')
    expect((await becomes(id, 'reverted')).reason).toContain('bravo is not responding')
    await untilBravoUses('10.30.0.12')
  })
})
