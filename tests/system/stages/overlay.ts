import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../../mgmt/src/network/network.schema.ts'
import { GUEST_MTU } from '../../../mgmt/src/network/overlay/mtu.rules.ts'
import { MESH } from '../../../mgmt/src/network/overlay/overlay.rules.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

const GATEWAY = '10.88.0.1'
/** In QEMU's own network, beyond the hosts. */
const ROUTER = '10.0.2.2'
const CONTROLLER = 'limiquantix-ovn-controller.service'
const PINGS = 20
const PING_BYTES = 1_200
/** IPv4 and ICMP. */
const PING_HEADERS = 28

/** A guest on each of two hosts, in one overlay network. */
export function overlayStage(hosts: ThreeHosts): void {
  describe('an overlay network', () => {
    const context = new StageContext()
    const hostIds = new Map<string, string>()
    let network: Network
    let web: Vm
    let db: Vm
    let dbAddress: string

    /** Runs a command in a guest until its output matches. */
    const inGuest = async (vm: Vm, line: string, output: RegExp) => {
      using serial = await guestConsole(context, vm)
      const attempt = async () => {
        const [shown] = await serial.command(line, /^.*lqx> /s, BUSY_MS)
        return output.exec(shown) ?? expect.fail(shown)
      }
      return await until(`${line} in ${vm.name}`, attempt, soon)
    }
    const addressOf = async (vm: Vm) => (await inGuest(vm, 'addr', /addr=(10\.88\.0\.\d+)\s/))[1] ?? ''
    /** Containers have a cable in place of WireGuard. */
    const meshBytes = async () => Number(await context.run('cat /sys/class/net/mesh0/statistics/tx_bytes'))
    /** Other problems may come first: each host reports what its last check has found. */
    const untilState = async (status: Network['state']['status'], problem?: RegExp) => {
      const isReached = async () => {
        const { state } = await context.network('shop')
        expect(state).toMatchObject({ status, problem: problem ? expect.stringMatching(problem) : null })
        return true
      }
      await until(`the network is ${status}`, isReached, soon)
    }

    beforeAll(async () => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
      for (const { id, name } of await hosts.list<Host>('hosts')) hostIds.set(name, id)
    })

    it('gives guests on both hosts their addresses', async () => {
      const config = { type: 'overlay', description: '', subnet: '10.88.0.0/24', dnsServers: [] }
      // The first one starts OVN.
      const created = await hosts.api.call('POST', '/api/v1/networks', {
        body: { name: 'shop', config },
        timeoutMs: BUSY_MS,
      })
      expect(created.status, created.bytes.toString()).toBe(201)
      network = await context.network('shop')
      const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
      // The other host starts its OVN in the background.
      await untilState('active')
      const create = (name: string, host: string) =>
        context.createVm({
          name,
          hostId: hostIds.get(host) ?? '',
          memoryMiB: 128,
          cdromImageId,
          start: true,
          nics: [{ networkId: network.id, model: 'virtio' }],
        })
      web = await create('web', HOST_NAME)
      db = await create('db', BRAVO.name)
      dbAddress = await addressOf(db)
      expect(await addressOf(web)).not.toBe(dbAddress)
      expect((await hosts.api.get<Vm>(`/api/v1/vms/${db.id}`)).state.addresses).toContain(dbAddress)
    }, 1_800_000)

    it('connects them through the encrypted tunnel, also by name', async () => {
      await inGuest(web, `ping ${dbAddress}`, /ping=ok/)
      const before = await meshBytes()
      await inGuest(web, `sh ping -q -A -c ${PINGS} -s ${PING_BYTES} ${dbAddress}`, /, 0% packet loss/)
      expect((await meshBytes()) - before).toBeGreaterThan(PINGS * PING_BYTES)
      await inGuest(web, `sh ping -q -c 1 -s ${GUEST_MTU - PING_HEADERS} ${dbAddress}`, /, 0% packet loss/)
      await inGuest(web, `sh nslookup -type=a db.internal ${GATEWAY}`, new RegExp(`Address: ${dbAddress}\\s`))
    }, 900_000)

    it('lets them reach other networks, but not the other host', async () => {
      for (const vm of [web, db]) await inGuest(vm, `ping ${ROUTER}`, /ping=ok/)
      await context.run(`ping -c 1 -W 10 ${BRAVO.address}`)
      const [, result] = await inGuest(web, `ping ${BRAVO.address}`, /ping=(ok|failed)/)
      expect(result).toBe('failed')
    }, 900_000)

    it('is degraded while its tunnel is down', async () => {
      await untilState('active')
      const drop = `add chain inet cut input { type filter hook input priority 0; }; add rule inet cut input iifname ${MESH} drop`
      await context.run(`nft 'add table inet cut; ${drop}'`)
      await untilState('degraded', /The tunnel from \S+ to \S+ is down/).finally(() =>
        context.run('nft delete table inet cut'),
      )
      await untilState('active')
    }, 1_200_000)

    it('is degraded on the first host while OVN is dead on the other one', async () => {
      const bravo = hosts.machineOf(BRAVO)
      await bravo.sh(`systemctl mask --runtime --now ${CONTROLLER}`)
      await untilState('degraded', new RegExp(`On ${BRAVO.name}, ${CONTROLLER} is not running`)).finally(() =>
        bravo.sh(`systemctl unmask --runtime ${CONTROLLER}`),
      )
      await untilState('active')
    }, 1_200_000)

    it('keeps the address of a VM that moves while it runs', async () => {
      const move = { hostId: hostIds.get(HOST_NAME), live: true }
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${db.id}/actions/migrate`, move), BUSY_MS)
      expect(await context.virsh(`domstate ${db.id}`)).toBe('running')
      await inGuest(web, `ping ${dbAddress}`, /ping=ok/)
    }, 1_200_000)

    it('leaves nothing running when it is deleted', async () => {
      for (const vm of [web, db]) {
        await context.act(vm.id, 'stop')
        await context.deleteVm(vm.id)
      }
      await hosts.api.change('DELETE', `/api/v1/networks/${network.id}`)
      for (const machine of [hosts.first, hosts.machineOf(BRAVO)]) {
        const left = `systemctl list-units --no-legend 'limiquantix-ovn-*'; ls /sys/class/net | grep ${MESH}`
        await until('OVN and the tunnel are gone', async () => (await machine.sh(left)).output.trim() === '', soon)
      }
    }, 1_200_000)
  })
}
