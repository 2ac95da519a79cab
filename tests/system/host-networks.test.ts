import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import { bondOf, portOf } from '../../mgmt/src/network/host-networks/devices.rules.ts'
import { ApiClient } from '../lib/api.ts'
import { IscsiServer, NfsServer } from '../lib/storage-servers.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { administratorAt } from './administrator.ts'
import { HOST_NAME, PASSWORD, StageContext } from './context.ts'
import { blankDisk } from './disks.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { hostNetworksOf, often } from './host-network-changes.ts'
import { rebooted, requestReboot } from './host-reboot.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { eventually } from './routed-site.ts'
import { setUp } from './saved-host.ts'
import { BUSY_MS } from './three-hosts.ts'

const TARGET = { name: 'iqn.2026-12.example:fabric', serial: 'FABRIC-1', user: 'host', password: 'secret-of-host' }
/** This computer, in a second network of QEMU's own. */
const PORTAL = '10.30.0.2'
/** The third interface, in a network namespace and in VLAN 40. */
const PEER = '10.40.0.200'
/** As a switch port does. A lower MTU would not do: Linux and virtio still receive larger frames. */
const DROP_JUMBO_FRAMES =
  'add table inet port; add chain inet port incoming { type filter hook input priority 0; }; add rule inet port incoming ip length > 1500 drop'
/** The hub of each further interface. The first hub has the second network; the others are cables for LACP. */
const HUBS = [7, 7, 7, 8, 9, 8, 9]
const LACP_PARTNER = '10.60.0.200'
const macOf = (card: number) => `52:54:00:00:30:0${card}`

const network = (name: string, second: number, settings: object) => ({
  name,
  purposes: ['storage'],
  subnet: `10.${second}.0.0/24`,
  hosts: [{ hostId: HOST_NAME, address: `10.${second}.0.11` }],
  ...settings,
})

const extraArgs = [
  ...['-netdev', 'user,id=fabric,net=10.30.0.0/24,ipv6=off', '-netdev', 'hubport,id=out,hubid=7,netdev=fabric'],
  ...HUBS.flatMap((hub, card) => [
    ...['-netdev', `hubport,id=san${card},hubid=${hub}`],
    ...[
      '-device',
      `virtio-net-pci,id=card${card},netdev=san${card},mac=${macOf(card)},speed=1000,duplex=full,romfile=`,
    ],
  ]),
]

async function showsProblem(url: string, problem: string): Promise<void> {
  await using visitor = await administratorAt(url, BUSY_MS)
  const { page } = visitor
  await page.goto('/host-networks')
  await page.getByRole('region', { name: 'Management uplink' }).getByText('Degraded').waitFor()
  await page.getByText(problem).first().waitFor()
  await visitor.screenshot('degraded management uplink')
}

/** Bonds, VLANs and jumbo frames on the kernel's datapath, and iSCSI and NFS over a storage network. */
describe.runIf(process.env.FULL === '1')('host networks on the kernel of the image', () => {
  const context = new StageContext()
  const api = hostNetworksOf(() => context.api)
  let machine: EmulatedMachine
  let iscsi: IscsiServer | undefined
  let nfs: NfsServer | undefined
  let names: string[] = []
  let hasFailed = false

  const addPeer = () =>
    context.run(
      [
        'ip netns add peer',
        `ip link set ${names[2]} netns peer`,
        `ip -n peer link set ${names[2]} mtu 9000 up`,
        `ip -n peer link add link ${names[2]} name vlan40 type vlan id 40`,
        `ip -n peer address add ${PEER}/24 dev vlan40`,
        'ip -n peer link set vlan40 up',
      ].join(' && '),
    )
  const inSwitch = (...lines: string[]) => context.run(lines.map(line => `ip -n switch ${line}`).join(' && '))
  const untilAllPass = () =>
    expect.poll(() => api.findings(PEER), { timeout: often.deadlineMs, interval: 1_000 }).toEqual([])
  const untilMounted = () =>
    eventually(() => context.run('cat /proc/1/mounts')).toMatch(/ nfs4 .*clientaddr=10\.30\.0\.11/)
  const untilSession = () =>
    until(
      'the iSCSI session has the address of the storage network',
      async () => (await context.run('cat /sys/class/iscsi_host/*/ipaddress')) === '10.30.0.11',
      { ...often, everyMs: 2_000 },
    )

  beforeAll(async () => {
    machine = await EmulatedMachine.boot('host-networks', { extraArgs })
    context.machine = machine
    await setUp(machine)
    context.api = await ApiClient.connect(machine.url, machine.fingerprint)
    await context.api.login(PASSWORD)
    const { interfaces = [] } = (await api.get()).hosts[0]?.state ?? {}
    names = HUBS.map((_, card) => interfaces.find(({ mac }) => mac === macOf(card))?.name ?? '')
  }, 1_200_000)
  afterEach(({ task }) => {
    hasFailed ||= task.result?.state === 'fail'
  })
  afterAll(async () => {
    if (hasFailed) await machine?.saveArtifacts()
    await machine?.off()
    await iscsi?.stop()
    await nfs?.stop()
  }, 300_000)

  it('pass jumbo frames in a VLAN over a bond, and keep the management MTU', async () => {
    await addPeer()
    await api.apply({
      uplinks: [{ name: 'fast', hosts: [{ hostId: HOST_NAME, interfaces: names.slice(0, 2) }] }],
      networks: [
        network('iscsi', 30, { uplink: 'fast' }),
        network('jumbo', 40, { uplink: 'fast', vlan: 40, mtu: 9000 }),
        network('shared', 50, { vlan: 50, mtu: 9000 }),
      ],
    })
    await untilAllPass()
    expect(await context.run(`cat /sys/class/net/${portOf('shared')}/mtu`)).toBe('9000')
    expect(await context.run('cat /sys/class/net/br-uplink/mtu')).toBe('1500')
    await context.run(`ip netns exec peer nft '${DROP_JUMBO_FRAMES}'`)
    expect(await api.findings(PEER)).toMatchObject([{ message: expect.stringContaining('9000 bytes are lost') }])
    await context.run('ip netns exec peer nft delete table inet port')
  }, 900_000)

  it('fail over to the second link', async () => {
    await machine.appliance.monitor('set_link', { name: 'card0', up: false })
    await api.untilStatuses(HOST_NAME, 'degraded', 'degraded', 'degraded', 'active')
    await untilAllPass()
    expect(await context.run(`ovs-appctl bond/show ${bondOf('fast')}`)).toContain(`active member mac: ${macOf(1)}`)
    await machine.appliance.monitor('set_link', { name: 'card0', up: true })
  }, 900_000)

  it('carry iSCSI and NFS, also after a reboot', async () => {
    const directory = await machineDirectory('host-networks-target')
    const [port, nfsPort] = await freePorts()
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 64), TARGET)
    const chap = { user: TARGET.user, password: TARGET.password }
    const target = { target: TARGET.name, portals: [`${PORTAL}:${port}`], chap }
    await taskDone(context.api, await context.api.post('/api/v1/cluster/iscsi/targets', target), BUSY_MS)
    await untilSession()
    nfs = await NfsServer.start(await machineDirectory('host-networks-nfs'), nfsPort)
    const source = { type: 'nfs', server: `${PORTAL}:${nfsPort}`, path: '/vms' }
    await taskDone(context.api, await context.api.post('/api/v1/pools', { name: 'nas', source }), BUSY_MS)
    await untilMounted()
    await rebooted(context, await requestReboot(context))
    await context.api.login(PASSWORD)
    await api.untilStatuses(HOST_NAME, 'active', 'active', 'active', 'active')
    await untilSession()
    await untilMounted()
    await addPeer()
    await untilAllPass()
  }, 1_800_000)

  it("negotiate LACP with Linux's bonding driver, use both links, and drop one that leaves the group", async () => {
    const ports = names.slice(5)
    await context.run(`ip netns add switch${ports.map(port => ` && ip link set ${port} netns switch`).join('')}`)
    await inSwitch(
      'link add lag type bond mode 802.3ad miimon 100',
      ...ports.map(port => `link set ${port} master lag`),
      `address add ${LACP_PARTNER}/24 dev lag`,
      'link set lag up',
    )
    const { uplinks, networks } = (await api.get()).config
    const lag = { name: 'lag', bondMode: '802.3ad', hosts: [{ hostId: HOST_NAME, interfaces: names.slice(3, 5) }] }
    await api.apply({ uplinks: [...uplinks, lag], networks: [...networks, network('wide', 60, { uplink: 'lag' })] })
    const state = async () => (await api.get()).hosts[0]?.state?.uplinks.at(-1)
    const counters = ports.map(port => `/sys/class/net/${port}/statistics/rx_packets`).join(' ')
    const received = async () => (await context.run(`ip netns exec switch cat ${counters}`)).split(/\s+/).map(Number)
    /** Whether each port gets a share of 200 connections. */
    const usedPorts = async () => {
      const before = await received()
      await context.run(`bash -c 'for port in $(seq 5001 5200); do echo >/dev/udp/${LACP_PARTNER}/$port; done'`)
      return (await received()).map((count, index) => count - (before[index] ?? 0) > 40)
    }
    await eventually(state).toMatchObject({ status: 'active' })
    await eventually(usedPorts).toEqual([true, true])

    // The host's interface keeps its link, so only LACP tells.
    await inSwitch(`link set ${ports[0]} nomaster`, `link set ${ports[0]} up`)
    const problem = `The switch does not respond to LACP on ${names[3]}.`
    await eventually(state).toMatchObject({ status: 'degraded', problem })
    await eventually(usedPorts).toEqual([false, true])
    await eventually(() => api.findings(LACP_PARTNER)).toEqual([])
  }, 1_800_000)

  it('negotiate LACP on the management uplink, and raise an alert while it is degraded', async () => {
    const management = async () => (await api.get()).hosts[0]?.state?.management
    const alerts = async () => JSON.stringify(await context.api.get('/api/v1/alerts?present=true'))
    const [cable] = (await management())?.interfaces ?? []
    const { uplinks, networks } = (await api.get()).config
    await api.apply({ uplinks: uplinks.slice(0, 1), networks: networks.slice(0, 1) })
    const rejoin = () => inSwitch(`link set ${names[5]} down`, `link set ${names[5]} master lag`)
    await rejoin()
    await inSwitch('link add name core up type bridge', 'link set lag master core')

    const bond = { mode: '802.3ad', cards: names.slice(3, 5) }
    const config = { method: 'static', addresses: ['10.0.2.15/24'], gateway: '10.0.2.2', dns: ['10.0.2.3'], bond }
    const path = `/api/v1/hosts/${HOST_NAME}/management-network`
    const { id } = await context.api.change<Change>('PUT', path, { config, confirmWithinSeconds: 600 })
    await eventually(() => context.run('ovs-appctl bond/show bond-uplink')).toContain('lacp_status: negotiated')
    // The interface that the host has released now connects the switch to this computer.
    await context.run(`ip link set ${cable} netns switch`)
    await inSwitch(`link set ${cable} master core up`)
    // From this request, QEMU learns the new MAC address.
    await until('the gateway responds', () => context.run('ping -c 1 10.0.2.2'), often)
    expect(await api.confirm(id)).toMatchObject({ status: 'confirmed' })
    await eventually(management).toMatchObject({ bondMode: '802.3ad', status: 'active' })

    const title = `The management uplink is degraded on ${HOST_NAME}`
    await inSwitch(`link set ${names[5]} nomaster`, `link set ${names[5]} up`)
    // Until LACP has timed out, half of the connections are lost.
    await eventually(() => context.run('ovs-appctl bond/show bond-uplink')).toContain(`${names[3]}: disabled`)
    await eventually(management).toMatchObject({ problem: `The switch does not respond to LACP on ${names[3]}.` })
    await eventually(alerts).toContain(title)
    await showsProblem(machine.url, `The switch does not respond to LACP on ${names[3]}.`)
    await rejoin()
    await eventually(alerts).not.toContain(title)
  }, 1_800_000)
})
