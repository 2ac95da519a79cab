import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { exec } from '../../system/exec.ts'
import { awaitRow, databasesAt } from '../../system/network/ovsdb.ts'
import type { OverlayConfig } from '../nat.rules.ts'
import { bridgeMac, bridgeOf } from '../network.rules.ts'
import { GUEST_MTU } from './mtu.rules.ts'
import { type Northbound, writeDatabases } from './overlay.driver.ovn.ts'
import type { OverlayState } from './overlay.driver.ts'
import { meshAddressOf } from './overlay.rules.ts'
import { appliesChanges, awaitFlows } from './ovn.probes.ts'
import type { OverlayPort } from './ovn.render.ts'

/**
 * Two hosts with the OVN of the image, each with databases of its own, in separate network namespaces. Packets are
 * switched in user space, so that no kernel module is needed, and a cable takes the place of WireGuard. Guests are
 * namespaces too.
 */
const succeeds = (work: Promise<unknown>) =>
  work.then(
    () => true,
    () => false,
  )
const tag = `lqo${process.pid}`
/** Everything is quick unless the computer is busy. */
const patient = { timeout: 100_000 }
const TEST_MS = 300_000
const SCRIPT = fileURLToPath(new URL('../../../../scripts/ovn-tools.sh', import.meta.url))
const env = Object.fromEntries(Object.entries(process.env).flatMap(([name, value]) => (value ? [[name, value]] : [])))
const possible =
  (await succeeds(exec('ip', ['netns', 'add', `${tag}-try`]))) &&
  (await succeeds(exec('ip', ['-n', `${tag}-try`, 'tuntap', 'add', 'try', 'mode', 'tap']))) &&
  (await succeeds(exec('busybox', ['udhcpc', '--help'])))
await exec('ip', ['netns', 'delete', `${tag}-try`]).catch(() => {})
const tools = possible ? (await exec(SCRIPT, [], { env, timeoutMs: 300_000 })).stdout.trim() : ''

describe.runIf(possible)('packets of overlay networks', () => {
  const end = new AbortController()
  const running: Promise<unknown>[] = []
  const hosts = [newId(), newId()].map((id, index) => ({ id, name: `${tag}-h${index}`, dir: '' }))
  type Host = (typeof hosts)[number]
  const [one, two] = hosts as [Host, Host]
  const config: OverlayConfig = { type: 'overlay', description: '', subnet: '10.201.8.0/24', dnsServers: [] }
  const network = { id: newId(), config }
  const port = (number: number, vmName: string, host: Host): OverlayPort => ({
    id: newId(),
    networkId: network.id,
    number,
    vmId: newId(),
    vmName,
    tags: [],
    hostId: host.id,
    mac: `52:54:00:00:00:0${number}`,
  })
  let [web, db] = [port(2, 'web', one), port(3, 'db', two)]
  const guests = { web: `${tag}-web`, db: `${tag}-db` }

  const inside = (name: string, command: string, ...args: string[]) =>
    exec('ip', ['netns', 'exec', name, command, ...args], { timeoutMs: patient.timeout })
  const pings = (from: string, to: string) => succeeds(inside(from, 'busybox', 'ping', '-c', '1', '-W', '5', to))
  const tool = (name: string) => join(tools, 'bin', name)
  const vsctl = ({ dir }: Host, ...args: string[]) =>
    exec(tool('ovs-vsctl'), [`--db=unix:${dir}/ovs.sock`, '--timeout=20', ...args])

  const stateOf = (host: Host): OverlayState => ({
    hostId: host.id,
    networks: [{ ...network, ports: [web, db] }],
    peers: hosts.filter(each => each !== host).map(({ id }) => ({ hostId: id, publicKey: '', address: '' })),
    isHere: id => id === host.id,
  })
  const written = new Map<Host, Northbound>()
  const write = async () => {
    for (const host of hosts)
      written.set(
        host,
        await writeDatabases(databasesAt(join(host.dir, 'ovn.sock')), stateOf(host), host.id, written.get(host)),
      )
  }

  const startHost = async (host: Host) => {
    host.dir = await mkdtemp(join(tmpdir(), 'lqx-ovn-'))
    const { dir, name, id } = host
    const own = { OVS_RUNDIR: dir, OVN_RUNDIR: dir, OVS_SYSCONFDIR: dir, OVN_SYSCONFDIR: dir, OVS_DBDIR: dir }
    const stays = (program: string, ...args: string[]) => {
      const all = ['netns', 'exec', name, tool(program), `--unixctl=${dir}/${args[0]}.ctl`, ...args.slice(1)]
      const options = { env: { ...env, ...own }, signal: end.signal, timeoutMs: 4 * TEST_MS }
      running.push(exec('ip', all, options).catch(() => {}))
    }
    const schemas = { ovs: 'openvswitch/vswitch', north: 'ovn/ovn-nb', south: 'ovn/ovn-sb' }
    for (const [file, schema] of Object.entries(schemas))
      await exec(tool('ovsdb-tool'), ['create', `${dir}/${file}.db`, join(tools, 'share', `${schema}.ovsschema`)])
    stays('ovsdb-server', 'ovs', `--remote=punix:${dir}/ovs.sock`, `${dir}/ovs.db`)
    stays('ovsdb-server', 'ovn', `--remote=punix:${dir}/ovn.sock`, `${dir}/north.db`, `${dir}/south.db`)
    const ids = {
      'system-id': id,
      'ovn-remote': `unix:${dir}/ovn.sock`,
      'ovn-encap-type': 'geneve',
      'ovn-encap-ip': meshAddressOf(id),
      'ovn-is-interconn': 'true',
      'ovn-bridge-datapath-type': 'netdev',
    }
    const values = Object.entries(ids).map(([key, value]) => `external-ids:${key}="${value}"`)
    await vi.waitFor(() => vsctl(host, '--no-wait', 'set', 'Open_vSwitch', '.', ...values), patient)
    stays('ovs-vswitchd', 'switch', `unix:${dir}/ovs.sock`)
    const wire = [
      'add-br',
      'wire',
      '--',
      'set',
      'Bridge',
      'wire',
      'datapath_type=netdev',
      '--',
      'add-port',
      'wire',
      'eth0',
    ]
    await vsctl(host, ...wire)
    await exec('ip', ['-n', name, 'link', 'set', 'wire', 'up'])
    await exec('ip', ['-n', name, 'address', 'add', `${meshAddressOf(id)}/32`, 'dev', 'wire', 'nodad'])
    const databases = [`--ovnnb-db=unix:${dir}/ovn.sock`, `--ovnsb-db=unix:${dir}/ovn.sock`]
    stays('ovn-northd', 'northd', ...databases)
    // As its unit does.
    const southbound = { database: 'OVN_Southbound', table: 'SB_Global', where: [] }
    await vi.waitFor(() => awaitRow(databasesAt(`${dir}/ovn.sock`), southbound, 20_000), patient)
    stays('ovn-controller', 'controller', `unix:${dir}/ovs.sock`)
    // As on a host: an interface of its own is the gateway.
    const gateway = bridgeOf(network.id)
    await vi.waitFor(() => vsctl(host, 'br-exists', 'br-int'), patient)
    await vsctl(
      host,
      ...['add-port', 'br-int', gateway, '--', 'set', 'Interface', gateway, 'type=internal'],
      ...[`mac="${bridgeMac(network.id)}"`, `external-ids:iface-id="${network.id}"`],
    )
    await exec('ip', ['-n', name, 'link', 'set', gateway, 'up'])
    await exec('ip', ['-n', name, 'address', 'add', '10.201.8.1/24', 'dev', gateway])
  }

  /** Connects a guest to the switch of a host, as libvirt does. */
  const plug = async (guest: string, { id, mac }: OverlayPort, host: Host) => {
    const tap = `tap-${guest.slice(-3)}`
    const peer = ['type', 'veth', 'peer', 'name', 'eth0', 'address', mac, 'netns', guest]
    await exec('ip', ['-n', host.name, 'link', 'add', tap, ...peer])
    await exec('ip', ['-n', host.name, 'link', 'set', tap, 'up'])
    await exec('ip', ['-n', guest, 'link', 'set', 'eth0', 'up'])
    await vsctl(host, 'add-port', 'br-int', tap, '--', 'set', 'Interface', tap, `external-ids:iface-id="${id}"`)
  }

  beforeAll(async () => {
    for (const name of [one.name, two.name, ...Object.values(guests)]) await exec('ip', ['netns', 'add', name])
    await exec('ip', ['-n', one.name, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', 'eth0', 'netns', two.name])
    for (const host of hosts) {
      await exec('ip', ['-n', host.name, 'link', 'set', 'eth0', 'up'])
      await startHost(host)
    }
    await write()
    await plug(guests.web, web, one)
    await plug(guests.db, db, two)
  }, TEST_MS)

  afterAll(async () => {
    end.abort()
    await Promise.all(running)
    for (const name of [one.name, two.name, ...Object.values(guests)])
      await exec('ip', ['netns', 'delete', name]).catch(() => {})
    for (const { dir } of hosts) if (dir !== '') await rm(dir, { recursive: true })
  }, TEST_MS)

  it('changes nothing when everything is as it should be', async () => {
    const client = databasesAt(join(one.dir, 'ovn.sock'))
    const changes: object[] = []
    await writeDatabases((database, operations) => {
      changes.push(...operations.filter(operation => !('op' in operation && operation.op === 'select')))
      return client(database, operations)
    }, stateOf(one))
    expect(changes).toEqual([])
  })

  it('reads the rows again only when the database is another than at the last write', async () => {
    const client = databasesAt(join(one.dir, 'ovn.sock'))
    const requests = async (last: Northbound) => {
      const spy = vi.fn(client)
      await writeDatabases(spy, stateOf(one), one.id, last)
      return JSON.stringify(spy.mock.calls)
    }
    const last = await writeDatabases(client, stateOf(one))
    expect(await requests(last)).not.toContain('Logical_Switch')
    expect(await requests({ ...last, identity: 'another' })).toContain('Logical_Switch')
  })

  it(
    'reports when changes have reached the switch, and which adapters are connected',
    async () => {
      const [ovn, ovs] = [databasesAt(join(one.dir, 'ovn.sock')), databasesAt(join(one.dir, 'ovs.sock'))]
      await expect.poll(() => appliesChanges(ovn, 20_000), patient).toBe(true)
      expect(await awaitFlows(ovs, web.id, 20_000)).toBe(true)
      expect(await awaitFlows(ovs, db.id, 100)).toBe(false)
    },
    TEST_MS,
  )

  it(
    'guests get their addresses, gateway, DNS server, MTU and domain by DHCP',
    async () => {
      const script = join(one.dir, 'udhcpc')
      const lines = [
        '#!/bin/sh',
        '[ "$1" = bound ] || exit 0',
        'ip addr add "$ip/$mask" dev "$interface"',
        'ip route add default via "$router"',
        'echo "$ip $router $dns $mtu $domain" >"$0.$ip"',
      ]
      await writeFile(script, `${lines.join('\n')}\n`, { mode: 0o755 })
      for (const guest of Object.values(guests)) {
        const client = ['udhcpc', '-i', 'eth0', '-n', '-q', '-t', '30', '-T', '3', '-O', 'mtu', '-s', script]
        await inside(guest, 'busybox', ...client)
      }
      const told = `10.201.8.1 10.201.8.1 ${GUEST_MTU} internal\n`
      expect(await readFile(`${script}.10.201.8.2`, 'utf8')).toBe(`10.201.8.2 ${told}`)
      expect(await readFile(`${script}.10.201.8.3`, 'utf8')).toBe(`10.201.8.3 ${told}`)
    },
    TEST_MS,
  )

  it(
    'guests on different hosts reach each other, and each the gateway on its own host',
    async () => {
      await expect.poll(() => pings(guests.web, '10.201.8.3'), patient).toBe(true)
      await expect.poll(() => pings(guests.db, '10.201.8.2'), patient).toBe(true)
      for (const guest of Object.values(guests)) await expect.poll(() => pings(guest, '10.201.8.1'), patient).toBe(true)
    },
    TEST_MS,
  )

  it('names of VMs are resolved', async () => {
    const { stdout } = await inside(guests.web, 'busybox', 'nslookup', '-type=a', 'db.internal', '10.201.8.1')
    expect(stdout).toContain('10.201.8.3')
  })

  it('addresses of VMs are resolved, and queries for their IPv6 addresses do not reach outside servers', async () => {
    expect((await inside(guests.web, 'busybox', 'nslookup', '10.201.8.3', '10.201.8.1')).stdout).toContain(
      'db.internal',
    )
    network.config = { ...config, dnsServers: ['192.0.2.53'] }
    await write()
    // There is no other DNS server here that could refuse it.
    const query = 'busybox nslookup -type=aaaa -timeout=1 db.internal 10.201.8.1 || true'
    await expect.poll(async () => (await inside(guests.web, 'sh', '-c', query)).stdout, patient).toContain('REFUSED')
  })

  it('a guest cannot use the address of another one', async () => {
    await exec('ip', ['-n', guests.web, 'address', 'add', '10.201.8.9/24', 'dev', 'eth0'])
    const from = (address: string) =>
      succeeds(inside(guests.web, 'busybox', 'ping', '-c', '1', '-W', '3', '-I', address, '10.201.8.3'))
    await expect.poll(() => from('10.201.8.2'), patient).toBe(true)
    expect(await from('10.201.8.9')).toBe(false)
  })

  it(
    'limits the broadcasts of a guest by the number of adapters on other hosts, but not its other packets',
    async () => {
      const client = databasesAt(join(one.dir, 'ovn.sock'))
      const stopped = Array.from({ length: 130 }, (_, index) => ({
        ...port(index + 20, `off-${index}`, two),
        mac: `52:54:00:00:01:${(index + 20).toString(16)}`,
      }))
      await writeDatabases(client, { ...stateOf(one), networks: [{ ...network, ports: [web, db, ...stopped] }] })
      await expect.poll(() => appliesChanges(client, 20_000), patient).toBe(true)
      const dropped = async () => {
        const { stdout } = await exec(tool('ovs-ofctl'), [
          '-O',
          'OpenFlow15',
          'meter-stats',
          `unix:${one.dir}/br-int.mgmt`,
        ])
        return Math.max(...[...stdout.matchAll(/0: packet_count:(\d+)/g)].map(([, count]) => Number(count)))
      }
      const flood = (address: string) =>
        succeeds(
          inside(guests.web, 'busybox', 'ping', '-q', '-c', '500', '-i', '0.001', '-s', '1200', '-W', '1', address),
        )
      await expect.poll(() => flood('10.201.8.3'), patient).toBe(true)
      expect(await dropped()).toBe(0)
      await expect.poll(() => flood('10.201.8.255').then(dropped), patient).toBeGreaterThan(0)
      written.delete(one)
      await write()
    },
    TEST_MS,
  )

  it(
    'a guest that moves to another host keeps its address',
    async () => {
      await vsctl(one, 'del-port', 'br-int', 'tap-web')
      await exec('ip', ['-n', one.name, 'link', 'delete', 'tap-web'])
      await plug(guests.web, web, two)
      web = { ...web, hostId: two.id }
      await write()
      await exec('ip', ['-n', guests.web, 'address', 'add', '10.201.8.2/24', 'dev', 'eth0'])
      await expect.poll(() => pings(guests.web, '10.201.8.3'), patient).toBe(true)
      db = { ...db, hostId: one.id }
      await vsctl(two, 'del-port', 'br-int', 'tap--db')
      await exec('ip', ['-n', two.name, 'link', 'delete', 'tap--db'])
      await plug(guests.db, db, one)
      await write()
      await exec('ip', ['-n', guests.db, 'address', 'add', '10.201.8.3/24', 'dev', 'eth0'])
      await expect.poll(() => pings(guests.web, '10.201.8.3'), patient).toBe(true)
    },
    TEST_MS,
  )

  it(
    'writes more adapters at once than fit into the argument of a program',
    async () => {
      const id = newId()
      const ports = Array.from({ length: 400 }, (_, index) => ({
        ...port(index + 2, `vm-${index}`, two),
        networkId: id,
        mac: `52:54:00:01:${(0x1000 + index).toString(16).replace(/../, '$&:')}`,
      }))
      const large = { id, config: { ...config, subnet: '10.202.0.0/20' }, ports }
      const client = databasesAt(join(one.dir, 'ovn.sock'))
      await writeDatabases(client, { ...stateOf(one), networks: [large] })
      const [rows] = await client('OVN_Northbound', [{ op: 'select', table: 'Logical_Switch_Port', where: [] }])
      // With the gateway and the relay.
      expect(rows).toHaveLength(ports.length + 2)
    },
    TEST_MS,
  )
})
