import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { inRepo } from '../../lib/paths.ts'
import { HOST_NAME } from '../../system/context.ts'
import { eventually, LONG, OUTSIDE, type RoutedSite, WEB } from '../../system/routed-site.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import { SHARED } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { type Peer, startPeer } from '../traffic/peer.ts'

const VIRTUAL = '10.90.2.50'
const FLOATING = '10.0.2.203'
const NODES = [
  { name: 'primary', address: '10.90.2.11', host: BRAVO.name, priority: 200 },
  { name: 'secondary', address: '10.90.2.12', host: HOST_NAME, priority: 100 },
] as const
type Node = (typeof NODES)[number]

export const keepalivedPath = () => execFileSync(inRepo('scripts/keepalived.sh'), { encoding: 'utf8' }).trim()

export function keepalivedConfig(address: string, priority: number): string {
  const instance = ['interface eth0', 'virtual_router_id 50', `priority ${priority}`]
  return ['vrrp_instance pair {', ...instance, `virtual_ipaddress {\n${address}/24\n}`, '}\n'].join('\n')
}

function startKeepalived({ name, priority }: Node): ChildProcess {
  const file = (suffix: string) => join(SHARED, `${name}.${suffix}`)
  writeFileSync(file('conf'), keepalivedConfig(VIRTUAL, priority))
  const program = keepalivedPath()
  const files = [`--use-file=${file('conf')}`, `--pid=${file('pid')}`, `--vrrp_pid=${file('vrrp.pid')}`]
  return spawn('nsenter', [`--net=${file('net')}`, program, '--dont-fork', '--vrrp', '--no-syslog', ...files], {
    stdio: 'inherit',
  })
}

/** Debian's keepalived in network namespaces, which take the place of a guest on each host. */
export function keepalivedStage(hosts: ContainerHosts, site: RoutedSite): void {
  const [primary, secondary] = NODES
  const nodes = new Map<Node, { peer: Peer; vmId: string; keepalived: ChildProcess }>()
  const running = (node: Node) => nodes.get(node) ?? expect.fail(`${node.name} did not start`)
  afterAll(() => {
    for (const { peer, keepalived } of nodes.values()) {
      keepalived.kill()
      peer.stop()
    }
  })

  const expectActive = async (node: Node) => {
    const fromOutside = `exec 3<>/dev/tcp/${FLOATING}/80 && echo request 1 >&3 && head -n 1 <&3`
    await eventually(() => site.outside(fromOutside)).toBe(`reply 1 ${node.name} ${OUTSIDE.client}`)
    // `web` is in another network of the router, and `app` in the same.
    for (const guest of ['web', 'app'])
      await eventually(() => site.inGuest(guest, `echo request 1 | nc -w 2 ${VIRTUAL} 80`)).toContain(node.name)
    await eventually(site.state).toMatchObject({
      virtualAddresses: [{ address: VIRTUAL, activeVmId: running(node).vmId }],
    })
    await eventually(() => site.verdict(WEB, VIRTUAL, 80)).toBe('passes')
  }

  it('find the holder of a virtual address that is declared while keepalived runs', LONG, async () => {
    const adapters: string[] = []
    for (const node of NODES) {
      const { name, address, host } = node
      const nics = [{ networkId: 'back', model: 'virtio' as const, fixedAddress: address }]
      const hostId = site.hostId(host) ?? ''
      const vm = await site.context.createVm({ name, hostId, memoryMiB: 128, disks: [], nics, start: true })
      const peer = startPeer(name, address)
      await peer.replaceGuest(host === HOST_NAME ? hosts.first : hosts.machineOf(BRAVO), vm)
      nodes.set(node, { peer, vmId: vm.id, keepalived: startKeepalived(node) })
      adapters.push(`/api/v1/vms/${vm.id}/nics/${vm.config.nics[0]?.id}`)
    }
    const callsItself = () => running(primary).peer.call('probe', { protocol: 'tcp', address: VIRTUAL, port: 80 })
    await eventually(callsItself).toMatchObject({ name: primary.name })
    for (const path of adapters)
      expect((await hosts.api.call('PATCH', path, { body: { addresses: [VIRTUAL] } })).status).toBe(200)
    await eventually(site.state).toMatchObject({ virtualAddresses: [{ activeVmId: running(primary).vmId }] })
    await site.change({ floatingIps: [{ address: FLOATING, targetAddress: VIRTUAL }] })
    await expectActive(primary)
  })

  it('follow it to the other host and back, with its floating IP', LONG, async () => {
    running(primary).keepalived.kill()
    await expectActive(secondary)
    running(primary).keepalived = startKeepalived(primary)
    await expectActive(primary)
  })
}
