import { afterAll, afterEach, expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { INTEGRATION_BRIDGE } from '../../mgmt/src/network/overlay/overlay.rules.ts'
import { type Peer, startPeer } from '../containers/traffic/peer.ts'
import { ApiClient } from '../lib/api.ts'
import { StageContext } from '../system/context.ts'
import { BUSY_MS } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

const SERVER = '10.0.2.220'
const MAX = 2_000
const SHARE = MAX / 8
const SETTINGS = '/proc/sys/net/netfilter/nf_conntrack'
const PREFIXES = { nat: '10.77.0', private: '10.91.0', uplink: '10.0.2' }
type NetworkName = keyof typeof PREFIXES

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 90_000, interval: 500 })

/** Opens connections, and holds them. */
const HOLD = (count: number) =>
  `use IO::Socket::INET; @all = map { IO::Socket::INET->new(PeerAddr => "${SERVER}:80", Blocking => 0) } 1..${count}; sleep 600`

/** The table belongs to the kernel, so only a host with its own can lower it. Network namespaces stand in for the guests. */
onKernelHosts('a host with a small connection table', { name: 'connections' }, hosts => {
  const context = new StageContext()
  let server: Peer | undefined
  let guests = 0
  afterAll(() => server?.stop())

  const setting = async (name: string) => Number(await context.run(`cat ${SETTINGS}_${name}`))
  const alerts = async () => (await hosts.list<Alert>('alerts?present=true')).map(({ title }) => title)
  const connects = async (name: string) =>
    (await hosts.first.sh(`ip netns exec ${name} timeout 3 bash -c ': </dev/tcp/${SERVER}/80'`)).code === 0
  const hold = (name: string, count: number) =>
    context.run(
      `systemd-run --slice=greedy --collect -p LimitNOFILE=8192 ip netns exec ${name} perl -e '${HOLD(count)}'`,
    )
  const expectApi = async () => {
    const api = await ApiClient.connect(hosts.first.url, hosts.first.fingerprint)
    expect((await api.call('GET', '/api/v1/', { timeoutMs: 10_000 })).status).toBe(200)
  }

  /** In `uplink`, only the members of a security group are tracked. Resolves with the address. */
  async function plug(name: string, network: NetworkName): Promise<string> {
    const address = `${PREFIXES[network]}.${230 + guests++}`
    const nics = [
      { networkId: network, model: 'virtio' as const, ...(network === 'private' && { fixedAddress: address }) },
    ]
    const vm = await context.createVm({ name, disks: [], nics, tags: network === 'uplink' ? ['filtered'] : [] })
    const { id, mac } = vm.config.nics[0] ?? expect.fail(`${name} has no network adapter`)
    const bridge = network === 'nat' ? (await context.network('nat')).state.bridge : INTEGRATION_BRIDGE
    const ids = `external-ids:iface-id=${id} external-ids:vm-id=${vm.id} 'external-ids:attached-mac="${mac}"'`
    const inside = ['link set eth0 mtu 1300 up', `address add ${address}/24 dev eth0`]
    if (network !== 'uplink') inside.push(`route add default via ${PREFIXES[network]}.1`)
    await context.run(
      `ip netns add ${name} && ip link add ${name} up type veth peer name eth0 address ${mac} netns ${name}`,
    )
    await context.run(inside.map(line => `ip -n ${name} ${line}`).join(' && '))
    await context.run(`ovs-vsctl add-port ${bridge} ${name} -- set Interface ${name} ${ids}`)
    await eventually(() => connects(name)).toBe(true)
    return address
  }

  afterEach(async () => {
    await hosts.first.sh('systemctl stop greedy.slice; ovs-appctl dpctl/flush-conntrack')
  })

  it('has sized it by its memory', async () => {
    Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
    const kibibytes = Number(await context.run("awk '/^MemTotal/ { print $2 }' /proc/meminfo"))
    expect(await setting('max')).toBe(Math.floor(kibibytes / 8))

    await context.run(`echo ${MAX} >${SETTINGS}_max`)
    server = startPeer('server', SERVER)
    server.plugIntoLan()
    const body = { name: 'private', config: { type: 'overlay', subnet: `${PREFIXES.private}.0/24` } }
    await hosts.api.ok('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })
    const rules = [{ direction: 'outbound', protocol: 'any' }]
    await hosts.api.post('/api/v1/security-groups', { name: 'filtered', tags: ['filtered'], rules })
  })

  it.each(Object.keys(PREFIXES) as NetworkName[])('keeps a guest in %s to its share', async network => {
    const [greedy, calm] = [`greedy-${network}`, `calm-${network}`]
    const address = await plug(greedy, network)
    await plug(calm, network)
    await hold(greedy, 1.5 * MAX)
    await eventually(() => connects(greedy)).toBe(false)
    expect(await connects(calm)).toBe(true)
    await expectApi()
    await eventually(alerts).toContain(`${greedy} has too many connections`)
    // The table also has the host's own queries, and the last packets of the guest before.
    const taken = Number(await context.run(`ovs-appctl dpctl/dump-conntrack | grep -cF 'orig=(src=${address},'`))
    expect(taken).toBeGreaterThanOrEqual(SHARE)
    expect(taken).toBeLessThan(1.1 * SHARE)
    expect(await alerts()).not.toContain(`${calm} has too many connections`)
  })

  it('keeps a reserve when many guests take their share', async () => {
    const crowd = Array.from({ length: 9 }, (_, index) => `crowd-${index}`)
    for (const [index, name] of crowd.entries()) await plug(name, index % 2 === 0 ? 'nat' : 'uplink')
    for (const name of crowd) {
      await hold(name, 1.2 * SHARE)
      await eventually(() => connects(name)).toBe(false)
    }
    for (const network of Object.keys(PREFIXES)) expect(await connects(`calm-${network}`), network).toBe(true)
    await expectApi()
    expect(await setting('count')).toBeLessThan(0.9 * MAX)
    await eventually(alerts).toContainEqual(expect.stringMatching(/^The connection table of .* is nearly full$/))
  })

  it('checks the addresses of guests in the datapath of the kernel too', async () => {
    await context.run('ip -n calm-nat link set eth0 address 52:54:00:bb:00:01')
    expect(await connects('calm-nat')).toBe(false)
    await eventually(alerts).toContain('Traffic of calm-nat is blocked')
  })
})
