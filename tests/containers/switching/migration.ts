import { expect, it } from 'vitest'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { HOST_NAME } from '../../system/context.ts'
import { APP, eventually, LONG, OUTSIDE, type RoutedSite, WEB } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { tolerate } from '../lab/health.ts'
import { connectGuests, LAN, southboundRows, TAGGED } from './layer2.ts'

const RULES = [
  { direction: 'outbound' },
  { direction: 'inbound', protocol: 'icmp' },
  { direction: 'inbound', protocol: 'tcp', ports: 7000 },
]
const ARRIVAL_FLOWS = 'ovs-ofctl --no-names dump-flows br-int | grep -c priority=65535,reg10=0/0x8000000'
const ARRIVED = 'ovs-ofctl --no-names dump-flows br-int table=240 | grep -c cookie'
const DOUBLE_BINDINGS = `${southboundRows('Port_Binding', ['additional_chassis', '!=', ['set', []]])} | grep -c logical_port`
const BRIDGED = { app: '192.168.60.1', web: '192.168.60.2' }

/**
 * Live migrations of `web`, which is in a security group, with a routed, a layer-2 and a bridged adapter.
 * `app` stays on the second host.
 */
export function migrationStage(hosts: ContainerHosts, site: RoutedSite): void {
  const setBandwidth = (bandwidthMiBPerSecond: number) =>
    hosts.api.change('PATCH', '/api/v1/cluster/migration', { bandwidthMiBPerSecond })
  const onAllHosts = (line: string) => Promise.all(hosts.all.map(async host => Number((await host.sh(line)).output)))

  /** Resolves when both hosts have the port bound. The memory is copied too slowly to get any further. */
  const beginMigration = async (host: string) => {
    await setBandwidth(0.1)
    const body = { hostId: site.hostId(host), live: true }
    const task = await hosts.api.post<{ taskId: string }>('/api/v1/vms/web/actions/migrate', body)
    const adapter = `external_ids:iface-id=${site.vmOf('web').config.nics[0]?.id}`
    const isBound = `ovs-vsctl --bare --columns=name find Interface ${adapter} external_ids:ovn-installed=true | grep -c .`
    await eventually(() => onAllHosts(isBound)).toEqual([1, 1])
    await eventually(() => onAllHosts(DOUBLE_BINDINGS)).toEqual([1, 1])
    await eventually(async () => Math.max(...(await onAllHosts(ARRIVAL_FLOWS)))).toBe(3)
    return task
  }
  const expectReachable = async () => {
    await eventually(site.isReachable).toBe(true)
    for (const address of [WEB, LAN.web, BRIDGED.web]) await eventually(() => site.pings('app', address)).toBe(true)
    const broadcast = `arping -b -c 1 -w 2 -I eth1 ${LAN.web}`
    await eventually(() => site.inGuest('app', broadcast)).toContain('Received 1 response')
  }
  const expectOneBinding = async () => {
    for (const line of [DOUBLE_BINDINGS, ARRIVAL_FLOWS]) await eventually(() => onAllHosts(line)).toEqual([0, 0])
    await expectReachable()
  }

  it('keep a guest reachable from both while its memory is copied, and after that is cancelled', LONG, async () => {
    await hosts.api.post('/api/v1/security-groups', { name: 'guests', tags: ['pool'], rules: RULES })
    await connectGuests(hosts, site, 'uplink', 'eth2')
    for (const [name, address] of Object.entries(BRIDGED))
      await site.inGuest(name, `ip address add ${address}/24 dev eth2`)
    for (const address of [WEB, LAN.web, TAGGED.web]) await eventually(() => site.dial('app', address, 22)).toBe('')
    const { taskId } = await beginMigration(BRAVO.name)
    await expectReachable()
    tolerate(/^libvirtd: .*(migrat|monitor|no job is active)/is)
    await hosts.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    expect((await taskEnd(hosts.api, taskId, BUSY_MS)).status).toBe('cancelled')
    await expectOneBinding()
  })

  it('replay no packets to a migrating guest, and keep its connection and its rules', LONG, async () => {
    await site.inGuest('app', `nc -ll -p 7000 -e sh -c 'while echo tick; do sleep 1; done' & true`)
    await site.inGuest('web', `sleep 9999 | nc ${APP} 7000 >/tmp/ticks & true`)
    const ticks = async () => Number(await site.inGuest('web', 'wc -l </tmp/ticks'))
    // The uplink is on the source host of the first migration, and on the target host of the second.
    for (const host of [BRAVO.name, HOST_NAME]) {
      const task = await beginMigration(host)
      const ping = `echo $$ >/run/ping.pid; exec ping -n -i 0.05 -w 600 ${OUTSIDE.floating}`
      const pinging = hosts.first.sh(ping, 2 * BUSY_MS)
      await expectReachable()
      // Nothing has been sent in the name of the guest on its target host.
      expect(await onAllHosts(ARRIVED)).toEqual([0, 0])
      await setBandwidth(0)
      await taskDone(hosts.api, task, BUSY_MS)
      await expectOneBinding()
      await site.context.run('kill -INT $(cat /run/ping.pid)')
      const { output } = await pinging
      expect(output).toMatch(/ [1-9]\d+ received/)
      // The interface on the target host would have kept the first ones. A later one can be doubled during the handover.
      expect(output.match(/icmp_seq=1?\d .*DUP!/g)).toBeNull()
      await eventually(ticks).toBeGreaterThan(await ticks())
      expect(await site.dial('app', WEB, 22)).toBe('')
    }
  })
}
