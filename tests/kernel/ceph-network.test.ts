import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import type { CephCluster } from '../../mgmt/src/storage/types/ceph/cluster.schema.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { ISOLATE } from '../system/guard.ts'
import { HOST_NETWORKS, hostNetworksOf } from '../system/host-network-changes.ts'
import { processOf } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, DATA_SERIAL } from '../system/three-hosts.ts'
import { guestInSharedPool, patiently } from './lab/encrypted-pool.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

const NAMES = [HOST_NAME, BRAVO.name, CHARLIE.name]
const RECONNECT_IF_CUT = 'nft destroy table inet isolated'
const networkOf = (names: readonly string[]) => ({
  uplinks: [{ name: 'fast', hosts: names.map(hostId => ({ hostId, interfaces: ['vec1'] })) }],
  networks: [
    {
      name: 'san',
      purposes: ['storage'],
      uplink: 'fast',
      subnet: '10.20.0.0/24',
      hosts: names.map((hostId, at) => ({ hostId, address: `10.20.0.${11 + at}` })),
    },
  ],
})

const options = { name: 'ceph-network', others: [BRAVO, CHARLIE], hasStorageSwitch: true, guestCpuPercent: 35 }
onKernelHosts('encrypted Ceph on two hosts with a witness', options, hosts => {
  const site = guestInSharedPool(hosts, 'ceph')
  const networks = hostNetworksOf(() => hosts.api)
  const idOf = async (name: string) => (await hosts.named<Host>('hosts', name)).id
  const sh = (command: string) => site.on(HOST_NAME).run(command, BUSY_MS)
  const untilWhole = () => {
    const isWhole = async () => {
      const state = await hosts.api.get<CephCluster>(`/api/v1/pools/${(await site.pool()).id}/cluster`)
      expect(state).toMatchObject({ completePercent: 100, tolerates: 'host', monitors: { responding: 3 } })
      return state.disks.every(({ status }) => status === 'working')
    }
    return until('the pool is whole', isWhole, patiently)
  }
  /** The subnets of all monitors and disks, as a mapped disk of the first host sees them. */
  const subnets = async () => {
    const maps = await sh('cd "$(ls -dt /sys/kernel/debug/ceph/*client* | head -1)" && cat monmap osdmap')
    return [...new Set(maps.match(/(?<=\(2\))\d+\.\d+\.\d+/g))]
  }

  it('is refused a network in which the witness has no address, and is created in the management network', async () => {
    await hosts.joinNew(BRAVO)
    await hosts.joinNew(CHARLIE, 'witness')
    await networks.apply(networkOf(NAMES.slice(0, 2)))
    const body = await readFile(cephExtension())
    await hosts.api.call('POST', `/api/v1/hosts/${await idOf(HOST_NAME)}/extensions`, { body, timeoutMs: BUSY_MS })
    const disksOf = async (name: string) =>
      (await hosts.list<HostDisk>(`hosts/${await idOf(name)}/disks`)).flatMap(each =>
        each.serial === DATA_SERIAL ? each.id : [],
      )
    const otherHosts = [{ hostId: await idOf(BRAVO.name), disks: await disksOf(BRAVO.name) }]
    const source = { type: 'ceph', disks: await disksOf(HOST_NAME), otherHosts, copies: 2, encrypted: true }
    const refused = { body: { name: 'ceph', source: { ...source, network: 'san' } } }
    expect((await hosts.api.call('POST', '/api/v1/pools', refused)).bytes.toString()).toContain(
      'charlie has no address',
    )
    await site.run('pools', { name: 'ceph', source })
    await untilWhole()
  })

  site.starts()

  it('continues with the guest on one host when the two lose each other, and both reach the witness', async () => {
    const sides = [
      { name: HOST_NAME, id: await idOf(HOST_NAME), context: site.on(HOST_NAME) },
      {
        name: BRAVO.name,
        id: await idOf(BRAVO.name),
        context: Object.assign(site.on(BRAVO.name), { api: await hosts.loggedIn(BRAVO) }),
      },
    ]
    const hasPool = async ({ id, context }: (typeof sides)[number]) => {
      const { state } = await context.api.get<Pool>('/api/v1/pools/ceph')
      return state.hosts?.find(({ hostId }) => hostId === id)?.status === 'online'
    }
    const processes = () => Promise.all(sides.map(({ context }) => processOf(context.machine, site.guest().vm)))
    await site.guest().mark(site.on(BRAVO.name))
    await site.on(BRAVO.name).run(ISOLATE)
    const cutAt = performance.now()
    // A host that resets itself may be back, and in the pool, before the other has started the guest.
    let wasSplit = false
    const onlySide = async () => {
      const [online, running] = [await Promise.all(sides.map(hasPool)), await processes()]
      wasSplit ||= online.includes(false)
      return wasSplit && running.includes('') && sides.find((_, at) => online[at] && running[at] !== '')
    }
    const winner = await until('the pool and the guest are on one host', onlySide, patiently)
    await site.guest().expectData(winner.context)
    await site.guest().mark(winner.context)
    console.log(`It has written on ${winner.name} after ${Math.round((performance.now() - cutAt) / 1000)} s.`)
    // Without quorum and storage, the guard resets bravo, which removes the table.
    await until(
      'bravo is connected',
      () =>
        site
          .on(BRAVO.name)
          .run(RECONNECT_IF_CUT)
          .then(() => true),
      patiently,
    )
    await hosts.allOnline()
    await untilWhole()
    if (winner.name !== BRAVO.name) await site.moveToBravo()
    await site.guest().expectData(site.on(BRAVO.name))
    expect((await processes())[0]).toBe('')
  })

  it('moves to the storage network under the running guest', { timeout: 1_800_000 }, async () => {
    await networks.apply(networkOf(NAMES))
    const qemu = await processOf(hosts.machineOf(BRAVO), site.guest().vm)
    await site.run(`pools/${(await site.pool()).id}/actions/change-network`, { network: 'san' })
    expect((await site.pool()).config.source).toMatchObject({ network: 'san' })
    expect(await processOf(hosts.machineOf(BRAVO), site.guest().vm)).toBe(qemu)
    await site.guest().expectData(site.on(BRAVO.name))
    const removal = { body: { config: {}, confirmWithinSeconds: 60 }, headers: { 'if-match': '*' } }
    expect((await hosts.api.call('PUT', HOST_NETWORKS, removal)).bytes.toString()).toContain('Move the pool')
    await untilWhole()
  })

  it('has the guest restarted when its host loses the storage network, but not the management network', async () => {
    await site.guest().mark(site.on(BRAVO.name))
    await hosts.machineOf(BRAVO).setLink(false, 'san')
    const cutAt = performance.now()
    await site.untilOn(HOST_NAME)
    console.log(`It runs on the other host after ${Math.round((performance.now() - cutAt) / 1000)} s.`)
    await site.guest().expectData(site.on(HOST_NAME))
    expect(await subnets()).toEqual(['10.20.0'])
    await hosts.machineOf(BRAVO).setLink(true, 'san')
    await untilWhole()
    expect(await processOf(hosts.machineOf(BRAVO), site.guest().vm)).toBe('')
  })

  it('accepts only encrypted connections, and maps disks with their own buffers', async () => {
    expect(await sh('cat /sys/bus/rbd/devices/*/config_info')).toContain('rxbounce')
    const list = 'rbd --conf /var/lib/ceph/ceph.conf ls --pool "$(ls /dev/rbd)"'
    await sh(list)
    await sh(`! timeout 20 ${list} --ms-client-mode crc --ms-mon-client-mode crc`)
    expect(await sh('ceph --conf /var/lib/ceph/ceph.conf osd dump | grep ^osd')).not.toContain('v1:')
    await site.moveToBravo()
  })

  site.failsOver()
  it('is whole again', async () => void (await untilWhole()))
  site.returns()
  const dataDisks = () => [hosts.first, hosts.machineOf(BRAVO)].map(host => host.fileOf(DATA_SERIAL))
  site.hidesData(dataDisks, '/dev/mapper/osd-*')

  it('moves back to the management network', { timeout: 1_800_000 }, async () => {
    await untilWhole()
    await site.run(`pools/${(await site.pool()).id}/actions/change-network`, { network: null })
    expect(await sh('ceph --conf /var/lib/ceph/ceph.conf osd dump | grep ^osd')).not.toContain('10.20.0.')
    await networks.apply({})
  })
})
