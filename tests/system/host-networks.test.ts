import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { bondOf, portOf } from '../../mgmt/src/network/host-networks/devices.rules.ts'
import { ApiClient } from '../lib/api.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD, StageContext } from './context.ts'
import { blankDisk } from './disks.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { hostNetworksOf, often } from './host-network-changes.ts'
import { rebooted, requestReboot } from './host-reboot.ts'
import { freePorts, machineDirectory } from './machine.ts'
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
const CARDS = [0, 1, 2]
const macOf = (card: number) => `52:54:00:00:30:0${card}`

/** One hub connects three further interfaces and that network. */
const extraArgs = [
  ...['-netdev', 'user,id=fabric,net=10.30.0.0/24,ipv6=off', '-netdev', 'hubport,id=out,hubid=7,netdev=fabric'],
  ...CARDS.flatMap(card => [
    ...['-netdev', `hubport,id=san${card},hubid=7`],
    ...['-device', `virtio-net-pci,id=card${card},netdev=san${card},mac=${macOf(card)},romfile=`],
  ]),
]

/** Bonds, VLANs and jumbo frames on the kernel's datapath, and iSCSI over a storage network. */
describe.runIf(process.env.FULL === '1')('host networks on the kernel of the image', () => {
  const context = new StageContext()
  const api = hostNetworksOf(() => context.api)
  let machine: EmulatedMachine
  let iscsi: IscsiServer | undefined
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
  const untilAllPass = () =>
    expect.poll(() => api.findings(PEER), { timeout: often.deadlineMs, interval: 1_000 }).toEqual([])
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
    names = CARDS.map(card => interfaces.find(({ mac }) => mac === macOf(card))?.name ?? '')
  }, 1_200_000)
  afterEach(({ task }) => {
    hasFailed ||= task.result?.state === 'fail'
  })
  afterAll(async () => {
    if (hasFailed) await machine?.saveArtifacts()
    await machine?.off()
    await iscsi?.stop()
  }, 300_000)

  it('pass jumbo frames in a VLAN over a bond, and keep the management MTU', async () => {
    const network = (name: string, second: number, settings: object) => ({
      name,
      purposes: ['storage'],
      subnet: `10.${second}.0.0/24`,
      hosts: [{ hostId: HOST_NAME, address: `10.${second}.0.11` }],
      ...settings,
    })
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

  it('carry iSCSI, also after a reboot', async () => {
    const directory = await machineDirectory('host-networks-target')
    const [port] = await freePorts()
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 64), TARGET)
    const chap = { user: TARGET.user, password: TARGET.password }
    const target = { target: TARGET.name, portals: [`${PORTAL}:${port}`], chap }
    await taskDone(context.api, await context.api.post('/api/v1/cluster/iscsi/targets', target), BUSY_MS)
    await untilSession()
    await rebooted(context, await requestReboot(context))
    await context.api.login(PASSWORD)
    await api.untilStatuses(HOST_NAME, 'active', 'active', 'active', 'active')
    await untilSession()
    await addPeer()
    await untilAllPass()
  }, 1_800_000)
})
