import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../../mgmt/src/network/network.schema.ts'
import type { NetworkAdapter } from '../../../mgmt/src/network/security/adapter.schema.ts'
import type {
  SecurityGroup,
  SecurityHits,
  SecurityLogEntry,
} from '../../../mgmt/src/network/security/security-group.schema.ts'
import type { NetworkTrace } from '../../../mgmt/src/network/security/trace.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { probesOf } from '../probes.ts'
import { allows, chooser, PROBED_PORTS, randomRules } from '../random-rules.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

const LONG_MS = 1_800_000
const OUT = { direction: 'outbound' }
/** Of `web` and `db`. The other guests are in the default project. */
const PROJECT = { projectId: 'shop' }
const CONTROLLER = 'limiquantix-ovn-controller'
const IS_FULL = process.env.FULL === '1'
const RULE_SETS = Number(process.env.RULE_SETS ?? (IS_FULL ? 10 : 1))
const SEED = Number(process.env.SEED ?? 38_001)
interface Guest {
  vm: Vm
  /** IPv4 and IPv6 in the bridged network, and the same in the overlay network. */
  addresses: string[]
}

/** `web` and `db` on two hosts, each in a VLAN of the uplink and in an overlay network, and a guest behind NAT. */
export function securityGroupsStage(hosts: ThreeHosts): void {
  describe('security groups', () => {
    const context = new StageContext()
    const { inGuest, listen, connect, untilOpen, leasedAddress, expectNeverOpen } = probesOf(context)
    const hostIds = new Map<string, string>()
    const groups = new Map<string, SecurityGroup>()
    let networks: Network[]
    let cdromImageId: string
    let web: Guest
    let db: Guest

    const targets = ({ addresses }: Pick<Guest, 'addresses'>, services: readonly (number | 'icmp')[]) =>
      addresses.flatMap(address => services.map(service => `${address}/${service}`))
    /** Waits until exactly `open` of all probed services respond. */
    const expectOpen = (from: Guest, to: Guest, open: readonly string[]) => {
      const line = `sh /tmp/probe ${targets(to, [...PROBED_PORTS, 'icmp']).join(' ')}`
      const found = async () => [...(await inGuest(from, line)).matchAll(/open=(\S+)/g)].map(([, each]) => each).sort()
      return expect.poll(found, { timeout: soon.deadlineMs }).toEqual(open.toSorted())
    }
    const everything = (of: Guest) => targets(of, [...PROBED_PORTS, 'icmp'])
    const idOf = (name: string) => groups.get(name)?.id ?? ''
    const pathOf = (name: string) => `/api/v1/security-groups/${idOf(name)}`
    const createGroup = async (name: string, config: object) =>
      groups.set(name, await hosts.api.post('/api/v1/security-groups', { name, ...config }))
    const change = async (name: string, config: object) =>
      groups.set(name, await hosts.api.change('PATCH', pathOf(name), config))
    const adaptersOf = ({ vm }: Pick<Guest, 'vm'>) => hosts.list<NetworkAdapter>(`network-adapters?vmId=${vm.id}`)
    const untilStatus = (guest: Pick<Guest, 'vm'>, wanted: string) =>
      until(
        `${guest.vm.name} is ${wanted}`,
        async () => (await adaptersOf(guest)).every(({ status }) => status === wanted),
        soon,
      )
    const start = (name: string, host: string, nics: Vm['config']['nics'] | object[], more: object = {}) =>
      context.createVm({
        name,
        hostId: hostIds.get(host),
        memoryMiB: 128,
        disks: [],
        cdromImageId,
        start: true,
        nics,
        ...more,
      } as never)
    const fromWeb = (ports: number) => ({
      direction: 'inbound',
      protocol: 'tcp',
      ports,
      peer: { type: 'group', securityGroupId: idOf('web') },
    })

    beforeAll(async () => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
      for (const { id, name } of await hosts.list<Host>('hosts')) hostIds.set(name, id)
    })

    it(
      'leave guests without a group open, and on the bridge of the uplink',
      async () => {
        const create = async (name: string, config: object) =>
          (await hosts.api.call<Network>('POST', '/api/v1/networks', { body: { name, config }, timeoutMs: BUSY_MS }))
            .body
        networks = [
          await create('tiers', { type: 'bridged', description: '', vlan: 30 }),
          await create('backend', { type: 'overlay', description: '', subnet: '10.89.0.0/24', dnsServers: [] }),
        ]
        cdromImageId = (await uploadImage(hosts.api, { name: 'tiers', kind: 'iso', path: GUESTS.iso })).id
        const shared = { networkIds: networks.map(({ id }) => id), imageIds: [cdromImageId] }
        await hosts.api.post('/api/v1/projects', { name: PROJECT.projectId, ...shared })
        const guestOn = async (name: string, host: string, number: number): Promise<Guest> => {
          const declared = [[`192.0.2.${number}`, `2001:db8:1::${number}`], [`2001:db8:2::${number}`]]
          const vm = await start(
            name,
            host,
            networks.map(({ id }, index) => ({ networkId: id, addresses: declared[index] })),
            PROJECT,
          )
          const assigned = async () =>
            (await adaptersOf({ vm })).flatMap(each => each.addresses).find(each => each.startsWith('10.89.'))
          return { vm, addresses: declared.flat().toSpliced(2, 0, await until('it has an address', assigned, soon)) }
        }
        web = await guestOn('tier-web', HOST_NAME, 10)
        db = await guestOn('tier-db', BRAVO.name, 20)
        for (const guest of [web, db]) {
          const add = guest.addresses.map(
            (each, index) => `ip address add ${each}/${index % 2 ? 64 : 24} dev eth${index >> 1}`,
          )
          await inGuest(guest, `killall udhcpc; ip link set eth1 mtu 1342 up; ${add.join('; ')}`)
          await listen(guest)
        }
        await expectOpen(web, db, everything(db))
        expect(await context.run('ovs-vsctl list-ports br-uplink')).toMatch(/vnet/)
      },
      LONG_MS,
    )

    it(
      'only log at first, and take over running guests without unplugging their adapters',
      async () => {
        await createGroup('web', { ...PROJECT, vmIds: [web.vm.id], rules: [OUT] })
        await createGroup('db', { ...PROJECT, tags: ['Database'], mode: 'log', rules: [fromWeb(5432)] })
        await hosts.api.change('PATCH', `/api/v1/vms/${db.vm.id}`, { tags: ['database'] })
        await untilStatus(web, 'enforced')
        await untilStatus(db, 'logging')
        await expectOpen(web, db, everything(db))
        const log = () => hosts.list<SecurityLogEntry>(`security-groups/${idOf('db')}/log`)
        const entry = { verdict: 'would-block', vmName: 'tier-db', protocol: 'tcp', source: web.addresses[0] }
        await expect.poll(log, { timeout: soon.deadlineMs }).toContainEqual(expect.objectContaining(entry))
        expect((await log()).map(({ port }) => port)).not.toContain(5432)
        expect((await context.vm('tier-web')).state).toMatchObject({ restartRequired: false, problem: null })
      },
      LONG_MS,
    )

    it(
      'let only what a rule allows pass, with its replies, and count it',
      async () => {
        await change('db', { mode: 'enforce', rules: [fromWeb(5432), OUT] })
        await expectOpen(web, db, targets(db, [5432]))
        await expectOpen(db, web, [])
        const counted = async () =>
          (await hosts.list<SecurityHits>(`security-groups/${idOf('db')}/hits`))
            .filter(({ direction, packets }) => direction === 'inbound' && packets > 0)
            .map(({ ruleId }) => ruleId)
        await expect.poll(counted, { timeout: soon.deadlineMs }).toEqual([groups.get('db')?.config.rules[0]?.id, null])
      },
      LONG_MS,
    )

    it(
      'do not take a guest for a member when it uses another address',
      async () => {
        await change('db', { rules: [{ direction: 'inbound' }] })
        await expectOpen(web, db, everything(db))
        const from = (address: string) => inGuest(web, `ping -c 1 -W 3 -I ${address} ${db.addresses[0]}`)
        await inGuest(web, 'ip address add 192.0.2.99/24 dev eth0')
        expect(await from('192.0.2.99')).toContain('0 packets received')
        await inGuest(web, 'ip address delete 192.0.2.99/24 dev eth0')
      },
      LONG_MS,
    )

    it(
      `decide random rules as a plain evaluator does, and so does the trace (RULE_SETS=${RULE_SETS} SEED=${SEED})`,
      async () => {
        const choose = chooser(SEED)
        const cidrs = [
          '192.0.2.0/28',
          '192.0.2.16/28',
          '10.89.0.0/24',
          '0.0.0.0/0',
          '::/0',
          '2001:db8:1::/48',
          '2001:db8:2::20/128',
        ]
        for (let round = 0; round < RULE_SETS; round++) {
          const [ofWeb = [], ofDb = []] = [0, 1].map(() => randomRules(choose, [idOf('web'), idOf('db')], cidrs))
          await change('web', { rules: ofWeb })
          await change('db', { rules: ofDb })
          const open: string[] = []
          for (const [index, toAddress] of db.addresses.entries()) {
            const fromAddress = web.addresses[index] ?? ''
            for (const service of [...PROBED_PORTS, 'icmp'] as const) {
              const passes =
                allows(ofWeb, 'outbound', { address: toAddress, groupId: idOf('db') }, service) &&
                allows(ofDb, 'inbound', { address: fromAddress, groupId: idOf('web') }, service)
              if (passes) open.push(`${toAddress}/${service}`)
              const query = `fromAddress=${fromAddress}&toAddress=${toAddress}&${service === 'icmp' ? 'protocol' : 'port'}=${service}`
              const { verdict } = await hosts.api.get<NetworkTrace>(`/api/v1/network-trace?${query}`)
              expect(verdict, `${query} in round ${round}`).toBe(passes ? 'passes' : 'blocked')
            }
          }
          await expectOpen(web, db, open)
        }
      },
      LONG_MS,
    )

    it(
      'keep idle connections through a live migration, when the server speaks first afterwards',
      async () => {
        await change('web', { rules: [OUT] })
        await change('db', { rules: [fromWeb(5432), fromWeb(7000), OUT] })
        await expectOpen(web, db, targets(db, [5432]))
        await inGuest(
          db,
          `nc -ll -p 7000 -e sh -c 'echo early; until [ -e /tmp/go ]; do sleep 1; done; echo late' & true`,
        )
        await inGuest(web, `for a in ${db.addresses.join(' ')}; do sleep 9999 | nc $a 7000 >>/tmp/heard & done`)
        const untilHeard = (word: string) =>
          expect
            .poll(async () => Number(await inGuest(web, `grep -c ${word} /tmp/heard`)), {
              timeout: soon.deadlineMs,
              interval: 500,
            })
            .toBe(db.addresses.length)
        await untilHeard('early')
        const move = { hostId: hostIds.get(BRAVO.name), live: true }
        await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${web.vm.id}/actions/migrate`, move), BUSY_MS)
        await inGuest(db, 'touch /tmp/go')
        await untilHeard('late')
        await expectOpen(db, web, [])
      },
      LONG_MS,
    )

    describe('of a guest behind NAT', () => {
      let vm: Vm
      let address: string
      let bridge: string
      const tag = (tags: string[]) => hosts.api.change('PATCH', `/api/v1/vms/${vm.id}?acceptLoss=filter`, { tags })

      it(
        'filter it from its start, and let DHCP pass',
        async () => {
          const all = await hosts.list<Network>('networks')
          const nat = all.find(({ config, state }) => config.type === 'nat' && state.hostId === hostIds.get(HOST_NAME))
          bridge = `${nat?.state.bridge}`
          const peer = { type: 'addresses', cidrs: [nat?.state.gateway] }
          const rules = [{ direction: 'inbound', protocol: 'tcp', ports: 22, peer }]
          await createGroup('lone', { tags: ['lone'], rules })
          vm = await start('tier-lone', HOST_NAME, [{ networkId: nat?.id }], {
            tags: ['lone'],
            disks: [{ sizeGiB: 1 }],
          })
          expect(await context.virsh(`domiflist ${vm.id}`)).toContain('br-int')
          address = await until('DHCP works', async () => (await adaptersOf({ vm }))[0]?.addresses[0], soon)
          await listen({ vm })
          await untilOpen(address, 22)
        },
        LONG_MS,
      )

      if (IS_FULL)
        it(
          'never leave it open when it starts from an unfiltered snapshot before OVN does',
          async () => {
            await tag([])
            const hasLeft = async () => (await context.virsh(`domiflist ${vm.id}`)).includes(bridge)
            await until('it has left OVN', hasLeft, soon)
            await untilOpen(address, 80)
            await context.run(`ping -c 1 -w 30 ${address}`)
            const snapshots = `/api/v1/vms/${vm.id}/snapshots`
            await taskDone(hosts.api, await hosts.api.post(snapshots, { name: 'open', memory: true }), BUSY_MS)
            const { currentId } = await hosts.api.get<SnapshotList>(snapshots)
            await tag(['lone'])
            await untilStatus({ vm }, 'enforced')

            await expectNeverOpen(address, 'ping-at-start', async () => {
              await context.run(`systemctl mask --runtime --now ${CONTROLLER}`)
              try {
                const revert = `${snapshots}/${currentId}/actions/revert`
                await taskDone(hosts.api, await hosts.api.post(revert, { discardCurrentState: true }), BUSY_MS)
                expect(await context.virsh(`domstate ${vm.id}`)).toBe('running')
                await untilStatus({ vm }, 'blocked')
                expect(await connect(address, 22)).not.toBe(0)
              } finally {
                await context.run(`systemctl unmask --runtime ${CONTROLLER} && systemctl start ${CONTROLLER}`, BUSY_MS)
              }
            })
          },
          LONG_MS,
        )

      it(
        'never leave it open while OVN, libvirt and the service restart',
        async () => {
          const units = `limiquantix-ovn-databases limiquantix-ovn-northd ${CONTROLLER} libvirtd limiquantixd`
          await expectNeverOpen(address, 'ping-at-restart', async () => {
            await context.run(`systemctl restart ${units}`, BUSY_MS)
            await untilStatus({ vm }, 'enforced')
          })
        },
        LONG_MS,
      )

      if (IS_FULL)
        it(
          'never leave it open while Open vSwitch restarts',
          () =>
            expectNeverOpen(address, 'ping-at-switch', () => context.run('systemctl restart ovs-vswitchd', BUSY_MS)),
          LONG_MS,
        )
    })

    it(
      'leave nothing running when the last one is deleted',
      async () => {
        for (const { id } of [db.vm, await context.vm('tier-lone')]) {
          await context.act(id, 'stop')
          await context.deleteVm(id)
        }
        await change('web', { vmIds: [] })
        await until(
          'web is on the bridge of the uplink again',
          async () => /vnet/.test((await hosts.machineOf(BRAVO).sh('ovs-vsctl list-ports br-uplink')).output),
          soon,
        )
        await context.act(web.vm.id, 'stop')
        await context.deleteVm(web.vm.id)
        for (const name of ['lone', 'db', 'web']) await hosts.api.change('DELETE', pathOf(name))
        await hosts.api.change('DELETE', `/api/v1/projects/${PROJECT.projectId}`)
        for (const { id } of networks) await hosts.api.change('DELETE', `/api/v1/networks/${id}`)
        for (const machine of [hosts.first, hosts.machineOf(BRAVO)]) {
          const left = "systemctl list-units --no-legend 'limiquantix-ovn-*'; ovs-vsctl show | grep br-int"
          await until('OVN and its ports are gone', async () => (await machine.sh(left)).output.trim() === '', soon)
        }
      },
      LONG_MS,
    )

    if (IS_FULL)
      it(
        'never leave a guest open that joined while it was off, and starts with its host',
        async () => {
          const uplink = await hosts.named<Network>('networks', 'uplink')
          const vm = await start('tier-early', BRAVO.name, [{ networkId: uplink.id }])
          const address = await leasedAddress({ vm })
          await context.run(`ping -c 1 -w 30 ${address}`)
          await hosts.api.change('PATCH', `/api/v1/vms/${vm.id}`, { autostart: true })
          await context.act(vm.id, 'stop')
          await createGroup('early', { vmIds: [vm.id], rules: [{ direction: 'inbound', protocol: 'tcp', ports: 22 }] })
          const isActive = async () => (await hosts.machineOf(BRAVO).sh(`systemctl is-active ${CONTROLLER}`)).code === 0
          await until('OVN has started', isActive, soon)

          await expectNeverOpen(address, 'ping-at-boot', async () => {
            await hosts.reboot(BRAVO)
            await until('it has started', async () => (await adaptersOf({ vm }))[0]?.running, soon)
            await listen({ vm })
          })
          await context.act(vm.id, 'stop')
          await context.deleteVm(vm.id)
          await hosts.api.change('DELETE', pathOf('early'))
        },
        LONG_MS,
      )
  })
}
