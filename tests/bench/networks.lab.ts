import { writeFileSync } from 'node:fs'
import { it } from 'vitest'
import { gateOf } from '../../mgmt/src/network/routers/devices.rules.ts'
import type { Router } from '../../mgmt/src/network/routers/router.schema.ts'
import type { ContainerHosts } from '../containers/lab/container-hosts.ts'
import { onContainers } from '../containers/lab/suite.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import type { Machine } from '../system/machine.ts'
import { probesOf } from '../system/probes.ts'
import { APP, eventually, OUTSIDE, type RoutedSite, routedSite, UPLINK } from '../system/routed-site.ts'
import { BRAVO, BUSY_MS, CHARLIE } from '../system/three-hosts.ts'
import { type NetworkResults, RESULT } from './networks.ts'
import { pauseSince, traceLibvirt } from './pause-profile.ts'
import { sized } from './scale.ts'

const ROUNDS = Number(process.env.ROUNDS ?? sized(3, 1))
const MIGRATIONS = sized(9, 1)
const VMS = sized(100, 4)
const LOCAL_VMS = sized(10, 2)
const NETWORKS = sized(10, 1)
const GROUPS = sized(200, 2)
const RULES = 5
const UNITS = ['limiquantixd', 'limiquantix-ovn-northd', 'limiquantix-ovn-controller', 'limiquantix-ovn-databases']
const RULES_OF_GUESTS = [
  { direction: 'outbound' },
  { direction: 'inbound', protocol: 'icmp' },
  { direction: 'inbound', protocol: 'tcp', ports: '7000,8080' },
]

const range = (length: number) => Array.from({ length }, (_, index) => index)

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now()
  await work()
  return (performance.now() - began) / 1000
}

async function megabytesOf(host: Machine, units: string): Promise<number> {
  const each = `for pid in $(cat /sys/fs/cgroup/system.slice/${units}/cgroup.procs); do cat /proc/$pid/smaps_rollup; done`
  const { output } = await host.sh(each)
  return [...output.matchAll(/^Pss: +(\d+)/gm)].reduce((sum, [, kib]) => sum + (Number(kib) * 1024) / 1e6, 0)
}

/** VMs that are off, with an adapter in each network. Those of the first host get interfaces, for which OVN makes flows. */
async function populate({ api }: ContainerHosts, { context, hostId }: RoutedSite): Promise<string[]> {
  const networks = range(NETWORKS).map(index => `bulk-${index}`)
  for (const [index, name] of networks.entries())
    await api.post('/api/v1/networks', { name, config: { type: 'overlay', subnet: `10.91.${index}.0/24` } })
  for (const index of range(GROUPS)) {
    const peer = index === 0 ? { type: 'self' } : { type: 'group', securityGroupId: `group-${index - 1}` }
    const rules = range(RULES).map(rule => ({ direction: 'inbound', protocol: 'tcp', ports: 1000 + rule, peer }))
    await api.post('/api/v1/security-groups', { name: `group-${index}`, tags: [`tag-${index % VMS}`], rules })
  }
  const nics = networks.map(networkId => ({ networkId, model: 'virtio' as const }))
  const create = (index: number) => {
    const host = index < LOCAL_VMS ? HOST_NAME : index % 2 ? BRAVO.name : CHARLIE.name
    return context.createVm({
      name: `vm-${index}`,
      hostId: hostId(host) ?? '',
      disks: [],
      tags: [`tag-${index}`],
      nics,
    })
  }
  const local = await Promise.all(range(LOCAL_VMS).map(create))
  for (let first = LOCAL_VMS; first < VMS; first += LOCAL_VMS)
    await Promise.all(range(LOCAL_VMS).map(index => create(first + index)))
  const ports = local
    .flatMap(({ config }) => config.nics)
    .map(
      ({ id }, at) =>
        `-- add-port br-int bulk${at} -- set Interface bulk${at} type=internal external-ids:iface-id=${id}`,
    )
  await context.run(`ovs-vsctl ${ports.join(' ')}`, BUSY_MS)
  const installed = 'ovs-vsctl --bare --columns=name find Interface external_ids:ovn-installed=true | grep -c bulk'
  await eventually(() => context.run(installed)).toBe(String(ports.length))
  for (const name of networks) await eventually(async () => (await context.network(name)).state.leases).toBe(VMS)
  return networks
}

onContainers('networks', { name: 'bench-networks', tolerated: [/recirc_id \d+ left allocated/] }, hosts => {
  const site = routedSite(hosts)
  const results: NetworkResults = {
    idleMB: 0,
    loadedMB: 0,
    rules: [],
    backends: [],
    failovers: [],
    pauses: { routed: [], plain: [] },
    suspensions: { routed: [], plain: [] },
    overlaps: 0,
    ended: 0,
    duplicates: 0,
    lost: {},
  }
  let gate = ''
  const { untilActiveOn } = site

  /** Until the port of both guests is open or closed. */
  const setPort = async (isOpen: boolean) => {
    const rules = [...RULES_OF_GUESTS, ...(isOpen ? [{ direction: 'inbound', protocol: 'tcp', ports: 22 }] : [])]
    await hosts.api.change('PATCH', '/api/v1/security-groups/guests', { rules })
    const connects = (address: string) => site.outside(`exec 3</dev/tcp/${address}/22 && echo open`, isOpen ? 0.2 : 2)
    const wanted = isOpen ? 'open' : ''
    await eventually(() => Promise.all([OUTSIDE.floating, OUTSIDE.router].map(connects))).toEqual([wanted, wanted])
  }
  const pingsDuring = async (address: string, interval: number, work: () => Promise<unknown>) => {
    const ping = `echo $$ >/run/bench.pid; exec ping -D -n -i ${interval} -w 300 ${address}`
    const pinging = hosts.first.sh(ping, 2 * BUSY_MS)
    await work()
    await site.context.run('kill -INT $(cat /run/bench.pid)')
    return (await pinging).output
  }
  const countLost = async (what: string, work: () => Promise<unknown>) => {
    const output = await pingsDuring(OUTSIDE.floating, 0.05, work)
    const replies = new Set([...output.matchAll(/icmp_seq=(\d+) ttl/g)].map(([, seq]) => Number(seq)))
    results.lost[what] = Math.max(...replies) - replies.size
  }

  const measurePause = async (kind: 'routed' | 'plain', vm: string, address: string, host: string) => {
    const began = Date.now()
    const responds = () =>
      eventually(async () => (await hosts.first.sh(`ping -c 3 -i 0.2 -w 2 ${address}`)).code).toBe(0)
    await responds()
    const output = await pingsDuring(address, 0.02, async () => {
      await responds()
      const move = { hostId: site.hostId(host), live: true }
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm}/actions/migrate`, move), BUSY_MS)
      await responds()
    })
    results.duplicates += output.match(/DUP!/g)?.length ?? 0
    const times = [...output.matchAll(/^\[([\d.]+)\].* ttl=/gm)].map(([, time]) => Number(time))
    results.pauses[kind].push(Math.max(...times.map((time, index) => time - (times[index - 1] ?? time))))
    results.suspensions[kind].push(pauseSince(hosts.all, began))
  }

  it('has many adapters and groups behind a router', async () => {
    for (const other of [BRAVO, CHARLIE]) await hosts.bootAndJoin(other)
    results.idleMB = await megabytesOf(hosts.first, 'limiquantix-ovn-*')
    await site.build()
    const networks = await populate(hosts, site)
    await hosts.api.post('/api/v1/security-groups', { name: 'guests', tags: ['pool'], rules: RULES_OF_GUESTS })
    const check = { type: 'http', path: '/health' }
    const router = await hosts.api.post<Router>('/api/v1/routers', {
      name: 'edge',
      networkIds: ['front', 'back', ...networks],
      uplink: UPLINK,
      preferredHostId: site.hostId(CHARLIE.name),
      floatingIps: [{ address: OUTSIDE.floating, vmId: 'web' }],
      portForwards: [{ port: 22, vmId: 'app' }],
      loadBalancers: [{ name: 'www', address: OUTSIDE.balancer, port: 80, targetPort: 8080, tags: ['pool'], check }],
    })
    gate = gateOf(router.id)
    await untilActiveOn(CHARLIE.name)
    await setPort(true)
  })

  it('changes rules', async () => {
    await countLost('changes of rules', async () => {
      for (const _ of range(ROUNDS)) {
        await setPort(false)
        results.rules.push(await secondsOf(() => setPort(true)))
      }
    })
    results.loadedMB = await megabytesOf(hosts.first, '*ov[ns]*')
  })

  it('loses a backend', async () => {
    for (const _ of range(ROUNDS)) {
      await eventually(site.responders).toEqual(['app', 'web'])
      await site.inGuest('app', 'rm /tmp/www/health')
      results.backends.push(await secondsOf(() => eventually(site.responders).toEqual(['web'])))
      await site.inGuest('app', 'touch /tmp/www/health')
    }
  })

  it('restarts daemons', async () => {
    for (const unit of UNITS) {
      await setPort(false)
      await countLost(unit, async () => {
        await site.context.run(`systemctl restart ${unit}`, BUSY_MS)
        await hosts.allOnline()
        // It has recovered when a change gets through.
        await setPort(true)
      })
    }
  })

  it('loses the host of the gateway', async () => {
    const isReachable = async () => {
      // The lost host last: it overlaps only if its gate is still open after another has opened.
      let open = 0
      for (const host of hosts.all)
        if ((await host.sh(`ovs-ofctl dump-flows ${gate}`)).output.includes('NORMAL')) open++
      if (open > 1) results.overlaps++
      return await site.isReachable()
    }
    for (const _ of range(ROUNDS)) {
      await untilActiveOn(CHARLIE.name)
      await eventually(() => site.dialFromOutside(OUTSIDE.router, 22)).toBe('app')
      await hosts.machineOf(CHARLIE).setLink(false)
      results.failovers.push(await secondsOf(() => eventually(isReachable).toBe(true)))
      await hosts.machineOf(CHARLIE).setLink(true)
      await hosts.allOnline()
    }
  })

  it('migrates guests', async () => {
    await untilActiveOn(CHARLIE.name)
    const vm = await site.context.createVm({
      name: 'plain',
      hostId: site.hostId(HOST_NAME) ?? '',
      memoryMiB: 128,
      disks: [],
      nics: [{ networkId: 'uplink', model: 'virtio' }],
      cdromImageId: 'routed',
      start: true,
    })
    const address = await probesOf(site.context).leasedAddress({ vm })
    const server = 'read line || exit; echo early; until [ -e /tmp/$line ]; do sleep 1; done; echo late'
    await site.inGuest('app', `nc -ll -p 7000 -e sh -c '${server}' & true`)
    await traceLibvirt(hosts.all)
    for (const round of range(MIGRATIONS)) {
      const host = round % 2 ? HOST_NAME : BRAVO.name
      await measurePause('plain', 'plain', address, host)
      const heard = () => site.inGuest('web', `cat /tmp/heard${round}`)
      await site.inGuest('web', `(echo go${round}; sleep 9999) | nc ${APP} 7000 >/tmp/heard${round} & true`)
      await eventually(heard).toBe('early')
      await measurePause('routed', 'web', OUTSIDE.floating, host)
      await site.inGuest('app', `touch /tmp/go${round}`)
      await until('the server is heard', async () => (await heard()).includes('late'), { deadlineMs: 30_000 }).catch(
        () => results.ended++,
      )
    }
    writeFileSync(RESULT, JSON.stringify(results))
  })
})
