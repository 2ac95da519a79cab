import { expect, it } from 'vitest'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import { until } from '../lib/wait.ts'
import { BRAVO, CHARLIE, soon } from '../system/three-hosts.ts'
import type { Container } from './lab/container.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, LONG, POLL, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

const PORTS = { cluster: '2379-2381, 7946', discovery: '5353' }

/** Sets a new address on the page of the host itself, and confirms it there. */
async function move(host: Container, address: string): Promise<void> {
  const { api, cluster } = await administratorAt(host)
  const config = { method: 'static', addresses: [`${address}/24`], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
  const path = `/api/v1/hosts/${(await cluster()).hostId}/management-network`
  const { id } = await api.change<Change>('PUT', path, { config, confirmWithinSeconds: 600 })
  host.address = address
  const moved = await until('it responds at its new address', () => administratorAt(host), soon)
  await until('it is confirmed', () => moved.api.post(`/api/v1/changes/${id}/actions/confirm`).then(() => true), soon)
}

/** "Move a cluster to other addresses" in `docs/quorum.md`. */
onContainers('two hosts and a witness', { name: 'cluster-move', tolerated: QUORUM_FAULTS }, hosts => {
  const createPool = sharedPool(hosts)
  let alpha: Administrator

  const filter = async (rules: string) => {
    for (const host of hosts.all) expect(await host.sh(`nft '${rules}'`)).toMatchObject({ code: 0 })
  }
  const block = (name: keyof typeof PORTS) =>
    filter(
      `add table inet test_${name}; add chain inet test_${name} input { type filter hook input priority -50; }; add rule inet test_${name} input iifname != lo meta l4proto { tcp, udp } th dport { ${PORTS[name]} } drop`,
    )
  /** The hosts are apart meanwhile, so that none learns a new address at an old one. */
  const moveAll = async (first: number) => {
    await block('cluster')
    for (const host of hosts.all) {
      const { cluster } = await until('it admits a login', () => administratorAt(host), soon)
      await until('it is read-only', async () => (await cluster()).readOnlyReason !== null, soon)
    }
    await Promise.all(hosts.all.map((host, index) => move(host, `10.0.2.${first + index}`)))
    alpha = await administratorAt(hosts.first)
    for (const name of ['bravo', 'charlie']) await alpha.lost(name)
    await filter('delete table inet test_cluster')
  }
  const expectMoved = async () => {
    await alpha.untilWhole(3)
    const addresses = async () => (await alpha.cluster()).members.flatMap(each => each.addresses)
    await expect.poll(addresses, POLL).toEqual(expect.arrayContaining(hosts.all.map(({ address }) => address)))
    await alpha.untilVm('web', { hostName: 'bravo', power: 'running' })
  }

  it('have a VM in a shared pool', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    alpha = await administratorAt(hosts.first)
    await alpha.untilWhole(3)
    await createPool(2)
    await alpha.createVm('web', 'bravo')
  })

  it('find each other after all have got new addresses', LONG, async () => {
    await moveAll(30)
    await expectMoved()
  })

  it('without multicast DNS, are reconnected at the addresses that the administrator enters', LONG, async () => {
    await block('discovery')
    await moveAll(40)
    expect((await alpha.cluster()).readOnlyReason).not.toBeNull()
    for (const other of [BRAVO, CHARLIE]) {
      const path = `/api/v1/cluster/members/${(await alpha.member(other.name)).id}/actions/reconnect`
      await until('it is found', () => alpha.api.post(path, { address: hosts.machineOf(other).url }), soon)
    }
    await expectMoved()
  })
})
