import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { bondOf, portOf, uplinkBridgeOf } from '../../../mgmt/src/network/host-networks/devices.rules.ts'
import type { Network } from '../../../mgmt/src/network/network.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { scraped } from '../../lib/scrape.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../../system/context.ts'
import { withFrozen } from '../../system/frozen.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { hostNetworksOf, often } from '../../system/host-network-changes.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { Container } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'
import { tolerate } from './health.ts'
import { ARRAY_ADDRESS, setSwitchPorts } from './switches.ts'

const SPARE = ['eth1', 'eth2'] as const
const ALL_ACTIVE = ['active', 'active', 'active', 'active']
const MIB = 2 ** 20

const network = (name: string, second: number, settings: object) => ({
  name,
  mtu: 9000,
  subnet: `10.${second}.0.0/24`,
  addressRange: { first: `10.${second}.0.11`, last: `10.${second}.0.19` },
  hosts: [{ hostId: HOST_NAME, address: `10.${second}.0.11` }],
  ...settings,
})
const CONFIG = {
  uplinks: [{ name: 'fast', mtu: 9000, hosts: [{ hostId: HOST_NAME, interfaces: SPARE }] }],
  networks: [
    network('vMotion', 20, { purposes: ['migration'], uplink: 'fast' }),
    network('iSCSI-A', 30, { purposes: ['storage'], uplink: 'fast', vlan: 30 }),
    network('NFS', 40, { purposes: ['storage'], vlan: 40 }),
  ],
}

async function run(host: Container, command: string): Promise<string> {
  const { code, output } = await host.sh(command)
  expect(code, `${command}: ${output}`).toBe(0)
  return output.trim()
}
const addressesOn = async (host: Container) =>
  [...(await run(host, 'ip -c=never -o address')).matchAll(/ hn-\S+ +inet6? (\S+)/g)].map(([, cidr]) => cidr).sort()
const mtusOn = (host: Container, ...devices: string[]) =>
  run(host, `cd /sys/class/net; echo $(for each in ${devices.join(' ')}; do cat $each/mtu; done)`)

/** Need the storage switch. The first stage runs before bravo joins; the second leaves nothing behind. */
export function hostNetworkStages(hosts: ContainerHosts) {
  const context = new StageContext()
  const api = hostNetworksOf(() => hosts.api)
  const bravo = () => hosts.machineOf(BRAVO)
  const messages = async (...addresses: string[]) => (await api.findings(...addresses)).map(({ message }) => message)
  /** A switch takes a moment to notice a changed link. */
  const untilAllPass = () =>
    expect.poll(() => messages(ARRAY_ADDRESS), { timeout: often.deadlineMs, interval: often.everyMs }).toEqual([])

  const standalone = () =>
    describe('the host networks of a standalone host', () => {
      it('have their addresses and MTU, on a bond and on the management uplink', async () => {
        context.machine = hosts.first
        context.api = hosts.api
        const bond = () => context.run(`ovs-appctl bond/show ${bondOf('fast')}`)
        await api.apply({ ...CONFIG, uplinks: CONFIG.uplinks.map(uplink => ({ ...uplink, bondMode: 'balance-slb' })) })
        expect(await bond()).toContain('bond_mode: balance-slb')
        await untilAllPass()
        await api.apply(CONFIG)
        expect(await addressesOn(hosts.first)).toEqual(['10.20.0.11/24', '10.30.0.11/24', '10.40.0.11/24'])
        expect(await mtusOn(hosts.first, ...SPARE, 'eth0', portOf('NFS'), 'br-uplink')).toBe('9000 9000 9000 9000 1500')
        expect(await bond()).toContain('bond_mode: active-backup')
        await untilAllPass()
      })

      it('keep their interfaces from a change of the management network', async () => {
        const plan = '/run/limiquantix/uplink.plan'
        const { output } = await hosts.first.sh(
          `printf 'card eth1\\n' >${plan}; SYS_CLASS_NET=/run/lab-cards /usr/lib/limiquantix/uplink; rm ${plan} /run/limiquantix/uplink.problem`,
        )
        expect(output).toContain('eth1 belongs to another uplink')
      })

      it('never send their traffic over the management network, and get a lost address back', async () => {
        await withFrozen(context, 'limiquantixd', async () => {
          await context.run(`ip address flush dev ${portOf('vMotion')}`)
          // The test would respond there: the lab's router has this address too.
          expect((await hosts.first.sh(`ping -c 1 -W 1 ${ARRAY_ADDRESS}`)).code).not.toBe(0)
          await context.run('ping -c 1 -W 10 10.0.2.3')
        })
        await api.untilStatuses(HOST_NAME, ...ALL_ACTIVE)
      })
    })

  const inCluster = () =>
    describe('the host networks of a cluster', () => {
      let vm: Vm
      const migrate = () => hosts.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, { live: true })
      const pings = async (address: string) => {
        using serial = await guestConsole(context, vm)
        const setUp = 'ip link set eth0 mtu 9000 up; ip address replace 10.30.0.50/24 dev eth0'
        const [shown] = await serial.command(`sh ${setUp}; ping -c 1 -W 2 -s 8972 ${address}`, /\d+% packet loss/)
        return shown === '0% packet loss'
      }

      it('are adopted by a host that joins', async () => {
        await api.untilStatuses(BRAVO.name, ...ALL_ACTIVE)
        expect(await addressesOn(bravo())).toEqual(['10.20.0.12/24', '10.30.0.12/24', '10.40.0.12/24'])
      })

      it('are tested with full-size packets, which tell the link that lacks jumbo frames', async () => {
        setSwitchPorts(bravo(), SPARE, 'mtu 1500')
        const findings = await api.findings(ARRAY_ADDRESS)
        expect(findings.map(({ network: name }) => name)).toEqual(['vMotion', 'iSCSI-A', 'NFS'])
        expect(findings[0]?.message).toBe(
          'Packets of 9000 bytes are lost to and from bravo, but small ones arrive. Check the MTU of the switch ports of bravo (eth1, eth2).',
        )
        setSwitchPorts(bravo(), SPARE, 'mtu 9000')
        for (const host of hosts.all) setSwitchPorts(host, ['eth0'], 'mtu 9000')
        await untilAllPass()
      })

      it('stay connected while a bond has one link', async () => {
        setSwitchPorts(bravo(), ['eth1'], 'down')
        await api.untilStatuses(BRAVO.name, 'degraded', 'degraded', 'degraded', 'active')
        await untilAllPass()
        const both = [hosts.api, await hosts.loggedIn(BRAVO)]
        const metric = (name: string, uplink = 'fast') => Promise.all(both.map(host => scraped(host, name, { uplink })))
        await expect.poll(() => metric('uplink_degraded')).toEqual([0, 1])
        await expect.poll(() => metric('uplink_up')).toEqual([1, 1])
        await expect.poll(() => metric('uplink_up', 'management')).toEqual([1, 1])
      })

      it('share their uplink with a bridged network, whose guest has jumbo frames in its VLAN', async () => {
        const config = { type: 'bridged', vlan: 30, uplink: 'fast' }
        const bridged = await hosts.api.post<Network>('/api/v1/networks', { name: 'on-fast', config })
        const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'linux', kind: 'iso', path: GUESTS.iso })
        const { hostId } = await hosts.cluster()
        const nics = [{ networkId: bridged.id, model: 'virtio' as const }]
        vm = await context.createVm({ name: 'jumbo', hostId, memoryMiB: 128, cdromImageId, nics, start: true })
        await until('the guest reaches the other host', () => pings('10.30.0.12'), often)
        expect(await context.run(`ovs-ofctl dump-flows ${uplinkBridgeOf('fast')}`)).toContain('strip_vlan')
      })

      it('carry a live migration, which fails instead of using the management network', async () => {
        setSwitchPorts(bravo(), ['eth2'], 'down')
        const { error } = await taskEnd(hosts.api, (await migrate()).taskId, BUSY_MS)
        expect(error?.message).toContain('bravo cannot be reached over the host network "vMotion"')
        setSwitchPorts(bravo(), SPARE, 'up')
        await untilAllPass()
        const received = async (device: string) =>
          Number(await run(bravo(), `cat /sys/class/net/${device}/statistics/rx_bytes`))
        const before = { migration: await received(portOf('vMotion')), management: await received('br-uplink') }
        await taskDone(hosts.api, await migrate(), BUSY_MS)
        const migrated = (await received(portOf('vMotion'))) - before.migration
        console.log(`MiB: ${migrated / MIB} migration, ${((await received('br-uplink')) - before.management) / MIB}`)
        expect(migrated).toBeGreaterThan(8 * MIB)
        await until('the guest reaches its former host', () => pings('10.30.0.11'), often)
        await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm.id}/actions/stop`), BUSY_MS)
        await taskDone(hosts.api, await hosts.api.change('DELETE', `/api/v1/vms/${vm.id}`), BUSY_MS)
      })

      it('survive a reboot, which reverts a pending change', async () => {
        const { config } = await api.get()
        const id = await api.propose({
          uplinks: config.uplinks.map(uplink => ({ ...uplink, bondMode: '802.3ad' })),
          networks: config.networks.map(each => ({
            ...each,
            hosts: each.hosts.map(host => ({ ...host, address: `${host.address}0` })),
          })),
        })
        expect(await addressesOn(bravo())).toEqual(['10.20.0.120/24', '10.30.0.120/24', '10.40.0.120/24'])
        expect(await run(bravo(), `ovs-appctl bond/show ${bondOf('fast')}`)).toContain('bond_mode: balance-tcp')
        // The lab's switch does not speak LACP.
        await api.untilStatuses(BRAVO.name, 'degraded', 'degraded', 'degraded', 'active')
        await hosts.reboot(BRAVO)
        // Open vSwitch logs the second whenever it exits with an LACP bond.
        tolerate(/a confirmed change could not be saved/, /recirc_id \d+ left allocated/)
        await api.untilStatuses(BRAVO.name, ...ALL_ACTIVE)
        expect(await addressesOn(bravo())).toEqual(['10.20.0.12/24', '10.30.0.12/24', '10.40.0.12/24'])
        expect(await api.confirm(id)).toMatchObject({
          status: 'reverted',
          reason: expect.stringContaining('bravo has reverted it already'),
        })
        expect(await addressesOn(hosts.first)).toEqual(['10.20.0.11/24', '10.30.0.11/24', '10.40.0.11/24'])
        setSwitchPorts(bravo(), ['eth0'], 'mtu 9000')
        await untilAllPass()
      })

      it('are deleted without a trace', async () => {
        await hosts.api.change('DELETE', `/api/v1/networks/${(await context.network('on-fast')).id}`)
        await api.apply({})
        for (const host of hosts.all) {
          expect(await run(host, 'ovs-vsctl show')).not.toMatch(/hn-|up-|eth1/)
          expect(await mtusOn(host, ...SPARE, 'eth0', 'br-uplink')).toBe('1500 1500 1500 1500')
          expect(await run(host, 'nft list ruleset')).not.toContain('hn-')
        }
      })
    })

  return { standalone, inCluster }
}
