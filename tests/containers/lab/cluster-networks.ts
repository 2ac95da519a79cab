import { expect, it } from 'vitest'
import { TIMES } from '../../../mgmt/src/cluster/failover/failover.rules.ts'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { portOf } from '../../../mgmt/src/network/host-networks/devices.rules.ts'
import { MESH_PORT } from '../../../mgmt/src/network/overlay/overlay.rules.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../../system/context.ts'
import { guardStateOf } from '../../system/guard.ts'
import { HOST_NETWORKS, hostNetworksOf, often } from '../../system/host-network-changes.ts'
import { type ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { HAS_CAUGHT_UP } from '../../system/stages/high-availability.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../../system/three-hosts.ts'
import type { Container } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'
import { setSwitchPorts } from './switches.ts'

const NAMES = [HOST_NAME, BRAVO.name, CHARLIE.name]
const uplink = (name: string, device: string) => ({
  name,
  hosts: NAMES.map(hostId => ({ hostId, interfaces: [device] })),
})
const network = (name: string, vlan: number, purposes: string[]) => ({
  name,
  purposes,
  uplink: name,
  vlan,
  subnet: `10.${vlan}.0.0/24`,
  hosts: NAMES.map((hostId, index) => ({ hostId, address: `10.${vlan}.0.${11 + index}` })),
})
const CONFIG = {
  uplinks: [uplink('ring', 'eth1'), uplink('tunnels', 'eth2')],
  networks: [network('ring', 50, ['cluster']), network('tunnels', 60, ['cluster', 'overlay'])],
}
const HEALTHY = ['cluster', 'standby', 'overlay']

async function run(host: Container, command: string): Promise<string> {
  const { code, output } = await host.sh(command, BUSY_MS)
  expect(code, `${command}: ${output}`).toBe(0)
  return output.trim()
}

/** Three hosts with two cluster networks, on the storage switch. The second one carries overlay traffic. */
export function clusterNetworkStages(hosts: ContainerHosts, vms: ProtectedVms) {
  const api = hostNetworksOf(() => hosts.api)
  const bravo = () => hosts.machineOf(BRAVO)
  /** The same at both ends of all paths of bravo: the management network, then the others. */
  const untilPaths = (...expected: string[]) => {
    const read = async () =>
      (await api.get()).hosts.flatMap(({ hostName, state }) =>
        (state?.paths ?? [])
          .filter(path => [hostName, path.hostName].includes(BRAVO.name))
          .map(({ up, carries }) => (up ? carries.join() || 'standby' : 'down')),
      )
    return expect.poll(read, { timeout: BUSY_MS, interval: 1_000 }).toEqual(Array(4).fill(expected).flat())
  }
  /** Follows the lease of bravo from a fault until its guard has renewed it `ms` later. */
  const expectRenewals = async (what: string, fault: () => unknown, ms = 8_000) => {
    const since = async () => (await guardStateOf(bravo())).term?.since ?? expect.fail('there is no term')
    const first = await since()
    let [last, longest] = [first, 0]
    let isDone = false
    const inflict = async () => {
      await fault()
      isDone = true
    }
    const isOver = async () => {
      const next = await since()
      ;[last, longest] = [next, Math.max(longest, next - last)]
      return isDone && next > first + ms
    }
    await Promise.all([inflict(), until(`bravo renews its lease ${what}`, isOver, { ...often, everyMs: 500 })])
    console.log(`longest time between renewals ${what}: ${longest} ms`)
    expect(longest).toBeLessThan(TIMES.pauseMs)
  }
  const untilVotes = () => until('bravo votes', async () => (await bravo().sh(HAS_CAUGHT_UP)).code === 0, soon)

  /** Containers have no WireGuard, so these are plain datagrams to its port. */
  const untilTunnelArrivesOn = async (device: string) => {
    const count = `add chain inet seen input { type filter hook input priority 0; }; add rule inet seen input iifname ${device} ip saddr ${hosts.first.address} udp dport ${MESH_PORT} counter`
    await run(bravo(), `nft 'add table inet seen; ${count}'`)
    const arrives = async () => {
      await run(hosts.first, `head -c 1452 /dev/zero >/dev/udp/${BRAVO.address}/${MESH_PORT}`)
      return /packets [1-9]/.test(await run(bravo(), 'nft list table inet seen'))
    }
    await until(`a tunnel packet arrives on ${device}`, arrives, often)
    await run(bravo(), 'nft delete table inet seen')
  }

  const create = () =>
    it('tunnels use their host network, and the management network while that is down', async () => {
      await api.apply(CONFIG)
      await untilPaths(...HEALTHY)
      await untilTunnelArrivesOn(portOf('tunnels'))
      setSwitchPorts(bravo(), ['eth2'], 'down')
      await untilPaths('cluster,overlay', 'standby', 'down')
      await untilTunnelArrivesOn('br-uplink')
      setSwitchPorts(bravo(), ['eth2'], 'up')
    })

  /** Bravo has a BMC, and runs the VM. */
  const loseManagement = async (vm: Vm) => {
    const look = async () => [await processOf(bravo(), vm), hosts.all.map(({ boots }) => boots)]
    const before = await look()
    const charlie = hosts.machineOf(CHARLIE)
    await untilPaths(...HEALTHY)
    try {
      await expectRenewals('without its management link', () => bravo().setLink(false), 12_000)
      await untilPaths('down', 'cluster', 'overlay')
      await expectRenewals('without any management network', () => charlie.setLink(false))
      await untilVotes()
      await hosts.api.post('/api/v1/tokens', { name: 'rerouted', role: 'viewer' })
      await vms.expectData(vm)
      await expect(hosts.api.change('PUT', HOST_NETWORKS, { config: {} })).rejects.toThrow('Restore the management')

      await expectRenewals('on its last network', () => setSwitchPorts(bravo(), ['eth1'], 'down'))
      await untilPaths('down', 'down', 'cluster,overlay')
      const alert = 'bravo cannot reach 2 hosts over the management network'
      await until(alert, async () => (await hosts.list<Alert>('alerts')).some(({ title }) => title === alert), soon)
      await expectRenewals('while its service restarts', () => run(bravo(), 'systemctl restart limiquantixd'))
      await untilPaths('down', 'down', 'cluster,overlay')
    } finally {
      setSwitchPorts(bravo(), ['eth1'], 'up')
      for (const host of [bravo(), charlie]) await host.setLink(true)
    }
    await untilPaths(...HEALTHY)
    expect(await look()).toEqual(before)
  }

  /** Bravo runs a protected VM. */
  const loseManagementAndService = async () => {
    const signal = (name: string) => run(bravo(), `systemctl kill --kill-whom=main --signal=${name} limiquantixd`)
    await signal('STOP')
    try {
      await expectRenewals('without management link and service', () => bravo().setLink(false))
    } finally {
      await bravo().setLink(true)
      await signal('CONT')
    }
    await untilPaths(...HEALTHY)
    await hosts.allOnline()
  }

  const withStaticAddress = () => {
    const config = { method: 'static', addresses: [`${BRAVO.address}/24`], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
    const untilStatus = (path: string, wanted: Change['status']) =>
      until(`the change is ${wanted}`, async () => (await hosts.api.get<Change>(path)).status === wanted, often)
    const propose = async (more: object) => {
      const body = { config: { ...config, ...more }, confirmWithinSeconds: 600 }
      const { id } = await hosts.api.change<Change>('PUT', `/api/v1/hosts/${BRAVO.name}/management-network`, body)
      await untilStatus(`/api/v1/changes/${id}`, 'waiting')
      return `/api/v1/changes/${id}`
    }

    it('a wrong management VLAN cannot be confirmed through a cluster network', async () => {
      const wrong = await propose({ vlan: 99 })
      await untilPaths('down', 'cluster', 'overlay')
      await expect(hosts.api.post(`${wrong}/actions/confirm`)).rejects.toThrow('on the management network')
      await hosts.api.post(`${wrong}/actions/revert`)
      await untilStatus(wrong, 'reverted')
      const right = await propose({})
      await untilPaths(...HEALTHY)
      await hosts.api.post(`${right}/actions/confirm`)
    })

    it('a host that boots without its management link votes again', async () => {
      await bravo().setLink(false)
      await bravo().off()
      bravo().powerOn()
      try {
        await untilPaths('down', 'cluster', 'overlay')
        await untilVotes()
      } finally {
        await bravo().setLink(true)
      }
      await bravo().started()
    })
  }

  const remove = () =>
    it('cluster networks are deleted with their routes', async () => {
      await untilPaths(...HEALTHY)
      await api.apply({})
      const areGone = async (host: Container) =>
        !/\b238[12]\b/.test(await run(host, 'ip rule; ip route show table all'))
      for (const host of hosts.all) await until(`${host.name} has no routes left`, () => areGone(host), often)
    })

  return { create, loseManagement, loseManagementAndService, withStaticAddress, remove }
}
