import { expect, it } from 'vitest'
import { until } from '../lib/wait.ts'
import { administratorAt as inBrowser } from '../system/administrator.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import { lqxOn } from './lab/lqx.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, LONG, moveHost, POLL, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

const PORTS = { cluster: '2379-2381, 7946', discovery: '5353' }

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
    await Promise.all(hosts.all.map((host, index) => moveHost(host, `10.0.2.${first + index}`)))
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
    const lqx = await lqxOn(hosts.first)
    await block('discovery')
    await moveAll(40)
    expect((await alpha.cluster()).readOnlyReason).not.toBeNull()
    await using visitor = await inBrowser(hosts.first.url, BUSY_MS)
    const { page } = visitor
    await page.goto('/cluster')
    await page.getByRole('button', { name: 'Reconnect bravo' }).click()
    const dialog = page.getByRole('dialog', { name: 'Reconnect bravo' })
    const enter = async (address: string) => {
      await dialog.getByLabel('New address').fill(address)
      await dialog.getByRole('button', { name: 'Reconnect', exact: true }).click()
    }
    await enter('10.0.2.49')
    await dialog.getByRole('alert').waitFor()
    await visitor.screenshot('reconnect at a wrong address')
    await enter(hosts.machineOf(BRAVO).address)
    await dialog.waitFor({ state: 'hidden' })

    const command = `cluster member reconnect charlie --address ${hosts.machineOf(CHARLIE).address}`
    await until('it is found', () => lqx(command).then(() => true), soon)
    await expectMoved()
  })
})
