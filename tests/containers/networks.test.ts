import { beforeAll, describe, expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { StageContext } from '../system/context.ts'
import { withFrozen } from '../system/frozen.ts'
import { guestConsole } from '../system/guest-console.ts'
import { dhcp6Stage } from '../system/stages/dhcp6.ts'
import { overlayMtuStage } from '../system/stages/overlay-mtu.ts'
import { threeTiersStage } from '../system/stages/three-tiers.ts'
import { failingChecksStage } from './lab/failing-checks.ts'
import { tolerate } from './lab/health.ts'
import { siteToSiteStage } from './lab/site-to-site.ts'
import { onContainer, onContainers } from './lab/suite.ts'

const OVERLAY = { type: 'overlay', description: '', subnet: '10.88.0.0/24', dnsServers: [] }
/** The first adapter in an overlay network has the address 2. */
const SECOND_GUEST = '10.88.0.3'
/** Two addresses of the test on the hosts' network. */
const [NAS, PRINTER] = ['10.0.2.2', '10.0.2.3']
const ovn = (part: string) => `limiquantix-ovn-${part}.service`
/** The user-space switch, about a cached flow with more tags than it parses, when that expires. */
const TOO_MANY_TAGS = /^ovs-vswitchd: .*internal error parsing flow key .*encap\(eth_type\(0x8100\)\)/
const soon = { deadlineMs: 240_000, everyMs: 1_000 }

/** Two guests, each with adapters in an overlay (eth0), a bridged (eth1) and the NAT network (eth2). */
onContainers('the networks of a lone host', { name: 'networks', tolerated: [TOO_MANY_TAGS] }, hosts => {
  const context = new StageContext()
  let one: Vm
  let two: Vm

  const create = (name: string, config: object) => hosts.api.post<Network>('/api/v1/networks', { name, config })
  const createBridged = (name: string, vlans: object) => create(name, { type: 'bridged', description: '', ...vlans })
  const inGuest = async (vm: Vm, line: string) => {
    using serial = await guestConsole(context, vm)
    const [, output = '', code] = await serial.command(`sh ${line}; echo "[end $?]"`, /\$\?\]"\s+(.*)\[end (\d+)\]/s)
    return { output: output.trim(), succeeds: code === '0' }
  }
  const run = async (vm: Vm, line: string) => {
    const { output, succeeds } = await inGuest(vm, line)
    expect(succeeds, `${line}: ${output}`).toBe(true)
    return output
  }
  const pings = async (vm: Vm, address: string) => (await inGuest(vm, `ping -c 1 -W 2 ${address}`)).succeeds
  const reaches = (vm: Vm, address: string) => until(`${vm.name} reaches ${address}`, () => pings(vm, address), soon)

  beforeAll(() => {
    context.machine = hosts.first
    context.api = hosts.api
  })

  it('do not hold up a service that stops while it repairs one', async () => {
    const { id, config } = await context.network('nat')
    const dhcp = `limiquantix-dhcp@${id}.service`
    await withFrozen(context, 'ovsdb-server', async () => {
      const body = { config: { ...config, dnsServers: [NAS] } }
      void hosts.api.change('PATCH', `/api/v1/networks/${id}`, body).catch(() => {})
      await until('the change waits for the switch', () => context.run('pidof ovs-vsctl'))
      await context.run(`systemctl stop ${dhcp}; systemctl --no-block stop limiquantixd`)
    })
    await context.run('systemctl stop limiquantixd', soon.deadlineMs)
    expect(await context.run('systemctl show --value --property=Result limiquantixd')).toBe('success')
    await context.run(`systemctl start limiquantixd && systemctl is-active ${dhcp}`, soon.deadlineMs)
    expect(await context.network('nat')).toMatchObject({ config, state: { status: 'active' } })
  })

  describe('an overlay network', () => {
    const status = async () => (await context.network('shop')).state.status
    const alert = async () =>
      (await hosts.list<Alert>('alerts?present=true')).find(({ title }) => title.startsWith('Network shop'))

    it('is not created while OVN cannot start, and leaves nothing running', async () => {
      tolerate(/limiquantix-ovn-databases/)
      const settings = `/run/systemd/system/${ovn('databases')}.d`
      await context.run(`mkdir -p ${settings}; printf '[Service]\\nExecStartPre=false\\n' >${settings}/broken.conf`)
      await context.run('systemctl daemon-reload')
      const response = await hosts.api.call('POST', '/api/v1/networks', { body: { name: 'shop', config: OVERLAY } })
      expect(response.status).toBe(503)
      expect(await context.run("systemctl list-units --no-legend 'limiquantix-ovn-*'")).toBe('')
      expect(await context.run('ovs-vsctl list-br')).not.toContain('br-int')
      await context.run(`rm -r ${settings}; systemctl daemon-reload`)
    })

    it('connects two guests', async () => {
      const app = await create('shop', OVERLAY)
      expect(app.state).toMatchObject({ status: 'active', problem: null })
      const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
      const nat = await context.network('nat')
      const start = (name: string, bridged: Network) => {
        const nics = [app, bridged, nat].map(({ id }) => ({ networkId: id, model: 'virtio' as const }))
        return context.createVm({ name, memoryMiB: 128, cdromImageId, nics, start: true })
      }
      one = await start('one', await context.network('uplink'))
      two = await start('two', await createBridged('every-vlan', { vlan: 4095 }))
      const connected = 'ovs-vsctl --bare --columns=name find Interface external_ids:ovn-installed=true'
      await until(
        'both ports have flows',
        async () => (await context.run(connected)).match(/vnet/g)?.length === 2,
        soon,
      )
      await reaches(one, SECOND_GUEST)
      expect(await run(one, 'nslookup -type=a two.internal 10.88.0.1')).toContain(SECOND_GUEST)
    })

    it('says that a VM has no IPv6 address, and forwards other names of the domain', async () => {
      const lookUp = (name: string) => `nslookup -debug -type=aaaa ${name} 10.88.0.1 2>&1`
      for (const name of ['two.internal', 'two']) {
        const response = await run(one, lookUp(name))
        expect(response).toContain('completed in')
        expect(response).not.toMatch(/REFUSED|NXDOMAIN|Name:/)
      }
      // The DNS server of the lab refuses everything.
      for (const name of ['wiki.internal', 'wiki.two.internal'])
        expect((await inGuest(one, lookUp(name))).output).toContain('REFUSED')
    })

    it('keeps its flows while ovn-controller restarts', async () => {
      /** When the oldest flow was installed, or a little later. */
      const installedAt = async () => {
        const ages = [...(await context.run('ovs-ofctl dump-flows br-int')).matchAll(/duration=([\d.]+)/g)]
        return performance.now() - 1000 * Math.max(0, ...ages.map(([, age]) => Number(age)))
      }
      await run(one, `ping -i 0.02 ${SECOND_GUEST} >/tmp/pings & echo $! >/tmp/pid`)
      const nextReply = 'n=$(grep -c seq= /tmp/pings); until [ $(grep -c seq= /tmp/pings) -gt $n ]; do sleep 0.1; done'
      await run(one, nextReply)
      const restartedAt = performance.now()
      await context.run(`systemctl restart ${ovn('controller')}`)
      await until('the flows are replaced', async () => (await installedAt()) > restartedAt, soon)
      expect((await installedAt()) - restartedAt, 'milliseconds for computing the new ones').toBeGreaterThan(2_000)
      await run(
        one,
        `${nextReply}; kill -INT $(cat /tmp/pid); until grep -q transmitted /tmp/pings; do sleep 0.1; done`,
      )
      // Up to the last reply: any number of later ones may still be on their way.
      const sent = 1 + Number(/seq=(\d+)/.exec(await run(one, 'grep seq= /tmp/pings | tail -n 1'))?.[1])
      const received = Number(await run(one, 'grep -c seq= /tmp/pings'))
      expect(sent).toBeGreaterThan(20)
      // Without flows, those of two seconds would be lost.
      expect(sent - received).toBeLessThan(sent / 8)
    })

    it('is down and an alert while OVN is dead, and recovers from empty databases', async () => {
      await context.run(`systemctl mask --runtime ${ovn('northd')}`)
      await withFrozen(context, 'limiquantixd', async () => {
        await context.run(
          `systemctl stop ${['controller', 'northd', 'databases'].map(ovn).join(' ')}; rm /run/ovn/*.db`,
        )
        await context.run(`systemctl start ${ovn('databases')}`)
      })
      const early = await hosts.first.sh(`timeout 3 systemctl start ${ovn('controller')}`)
      expect(early.code, 'ovn-controller waits for ovn-northd').toBe(124)
      tolerate(/limiquantix-ovn-controller.service: (Control process exited|Failed with result)/)
      await context.run(`systemctl stop ${ovn('controller')}`)

      await until('the network is down', async () => (await status()) === 'down', soon)
      // A check during the steps above names another unit.
      await expect.poll(alert, { timeout: soon.deadlineMs, interval: soon.everyMs }).toMatchObject({
        severity: 'critical',
        message: expect.stringContaining(`${ovn('northd')} is not running`),
      })
      // Running guests stay connected.
      await reaches(one, SECOND_GUEST)

      await context.run(`systemctl unmask --runtime ${ovn('northd')}`)
      await until('the network is active', async () => (await status()) === 'active', soon)
      await until('the alert has ended', async () => (await alert()) === undefined, soon)
      await run(one, 'udhcpc -i eth0 -n -q -s /bin/true')
      await reaches(one, SECOND_GUEST)
    })

    it('assigns a fixed address that is free', async () => {
      const fix = async (vm: Vm, fixedAddress: string, adapter = 0) => {
        const path = `/api/v1/vms/${vm.id}/nics/${vm.config.nics[adapter]?.id}`
        return (await hosts.api.call('PATCH', path, { body: { fixedAddress } })).status
      }
      expect([await fix(one, SECOND_GUEST), await fix(one, '10.88.0.255'), await fix(one, '10.0.2.80', 1)]).toEqual([
        409, 400, 400,
      ])
      const offer = async () => (await inGuest(two, 'udhcpc -i eth0 -n -q -s /bin/true')).output
      for (const address of ['10.88.0.80', SECOND_GUEST]) {
        expect(await fix(two, address)).toBe(200)
        await expect.poll(offer, { timeout: soon.deadlineMs }).toContain(`lease of ${address} `)
        await run(two, `ip -4 address flush dev eth0; ip address add ${address}/24 dev eth0`)
        await reaches(one, address)
      }
    })
  })

  it('guests behind the host reach its neighbours, but not a storage server', async () => {
    const { gateway } = (await context.network('nat')).state
    await run(
      two,
      `ip link set eth2 up && ip address add ${gateway}0/24 dev eth2 && ip route replace default via ${gateway}`,
    )
    for (const vm of [one, two]) await reaches(vm, NAS)
    const nfs = await hosts.startNfs()
    await taskDone(
      hosts.api,
      await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }),
      soon.deadlineMs,
    )
    for (const vm of [one, two]) {
      await until('the packet filter follows the new pool', async () => !(await pings(vm, NAS)), soon)
      await reaches(vm, PRINTER)
      expect(await pings(vm, NAS)).toBe(false)
    }
    await context.run(`ping -c 1 -W 10 ${NAS}`)
  })

  /** The second guest is on a trunk of all VLANs, and so sees what a physical switch would. */
  describe('a guest on a bridged network', () => {
    const received = async (vm: Vm) => Number(await run(vm, 'cat /sys/class/net/vlan30/statistics/rx_packets'))
    const addVlan = (vm: Vm, name: string, parent: string, id: number, address: string) =>
      run(
        vm,
        `ip link add link ${parent} name ${name} type vlan id ${id} && ip link set ${name} up && ip address add ${address}/24 dev ${name}`,
      )
    const moveTo = ({ id: networkId }: Network) =>
      hosts.api
        .call('PATCH', `/api/v1/vms/${one.id}/nics/${one.config.nics[1]?.id}`, { body: { networkId } })
        .then(({ status, bytes }) => expect(status, bytes.toString()).toBe(200))
    /** 0 stands for untagged frames. */
    const reachesOnly = async (...vlans: number[]) => {
      for (const vlan of vlans) await reaches(one, `192.168.${vlan}.2`)
      for (const vlan of [0, 30, 40].filter(each => !vlans.includes(each)))
        expect(await pings(one, `192.168.${vlan}.2`), `VLAN ${vlan}`).toBe(false)
    }

    it('neither sends nor receives tagged frames when the network is untagged', async () => {
      for (const [index, vm] of [one, two].entries()) {
        await run(vm, `ip link set eth1 up && ip address add 192.168.0.${index + 1}/24 dev eth1`)
        for (const id of [30, 40]) await addVlan(vm, `vlan${id}`, 'eth1', id, `192.168.${id}.${index + 1}`)
      }
      await reaches(one, '192.168.0.2')
      await Promise.all([pings(one, '192.168.30.2'), pings(two, '192.168.30.1')])
      expect([await received(one), await received(two)]).toEqual([0, 0])
    })

    it('cannot hide a VLAN tag behind priority tags', async () => {
      await addVlan(one, 'outer', 'eth1', 0, '192.168.1.1')
      await addVlan(one, 'inner', 'outer', 30, '192.168.31.1')
      await addVlan(one, 'middle', 'outer', 0, '192.168.2.1')
      await addVlan(one, 'third', 'middle', 30, '192.168.32.1')
      const send = () => run(one, 'ping -c 1 -W 1 192.168.32.2; ping -c 1 -W 1 192.168.31.2; true')
      await send()
      // A change of the table makes Open vSwitch translate its cached flows again, possibly with another result.
      await context.run('ovs-ofctl add-flow br-uplink dl_type=0x88b5,actions=drop && ovs-appctl revalidator/wait')
      await send()
      for (const device of ['inner', 'third'])
        expect(Number(await run(one, `cat /sys/class/net/${device}/statistics/tx_packets`))).toBeGreaterThan(0)
      expect(await received(two)).toBe(0)
      await run(two, 'ip address add 192.168.1.2/24 dev eth1')
      const arrives = async () => {
        await pings(one, '192.168.1.2')
        return (await run(two, 'cat /proc/net/arp')).includes('192.168.1.1')
      }
      await until('a priority tag alone passes', arrives, soon)
      const leaks = async () => {
        await context.run('ovs-ofctl del-flows br-uplink dl_vlan=0')
        await send()
        return (await received(two)) > 0
      }
      await until('such frames pass without the rule, so this test would see them', leaks, soon)
      await run(one, 'ip link delete outer')
    })

    it('is restricted while it runs when an earlier version has started it', async () => {
      const mac = one.config.nics[1]?.mac
      await context.run('systemctl stop limiquantixd')
      const adapter = `virsh dumpxml ${one.id} --xpath "//interface[mac/@address='${mac}']" | sed '/<vlan>/,/<.vlan>/d'`
      await context.run(
        `${adapter} >/tmp/adapter.xml && virsh update-device ${one.id} /tmp/adapter.xml --live --config`,
      )
      const tag = () =>
        context.run(`ovs-vsctl get Port $(virsh -q domiflist ${one.id} | awk '/${mac}/ { print $1 }') tag`)
      expect(await tag()).toBe('[]')
      await context.run('systemctl start limiquantixd', soon.deadlineMs)
      await until('its port has a tag', async () => (await tag()) === '0', soon)
      await until('it is free', async () => (await context.vm('one')).state.restartRequired === false, soon)
      await reachesOnly(0)
      expect((await context.vm('one')).state.problem).toBeNull()
    })

    it('uses the listed VLANs on a trunk', async () => {
      await moveTo(await createBridged('firewall', { trunk: '20-30' }))
      await reachesOnly(30)
      expect((await context.vm('one')).state).toMatchObject({ problem: null, restartRequired: false })
    })

    it('uses untagged frames too on a trunk that lists 0, and everything on a trunk of all VLANs', async () => {
      await moveTo(await createBridged('router', { vlan: '0,31-4094' }))
      await reachesOnly(40, 0)
      await moveTo(await context.network('every-vlan'))
      await reachesOnly(0, 30, 40)
    })
  })

  if (process.env.FULL === '1') threeTiersStage(context)
})

if (process.env.FULL === '1') {
  onContainer({ title: 'the MTU of an overlay', name: 'mtu', browser: true, stages: [overlayMtuStage] })
  onContainer({ title: 'the IPv6 prefix of an overlay', name: 'dhcp6', browser: true, stages: [dhcp6Stage] })
  onContainers('two sites with a VPN', { name: 'sites' }, siteToSiteStage)
  onContainers('a cluster with a broken switch', { name: 'checks' }, failingChecksStage)
}
