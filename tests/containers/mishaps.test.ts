import { afterAll, expect, it } from 'vitest'
import { TIMES } from '../../mgmt/src/cluster/failover/failover.rules.ts'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import type { TimelineEntry } from '../../mgmt/src/timeline/timeline.schema.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from '../system/context.ts'
import { FENCING_FAULTS, guardStateOf } from '../system/guard.ts'
import { ProtectedVms, processOf } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import type { Container } from './lab/container.ts'
import { FLOWS_AT_EXIT, tolerate } from './lab/health.ts'
import { lacpSwitch } from './lab/lacp-switch.ts'
import { onContainers } from './lab/suite.ts'

/** Small mishaps stop no guest, and the account of a real outage is true. */

const TEST_MS = 900_000
const STATIC = { method: 'static', addresses: [`${BRAVO.address}/24`], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
/** Longer than other hosts wait before they fence one. */
const REVERT_SECONDS = 50
const READ_ONLY = 'The cluster is read-only on bravo'

async function run(host: Container, command: string): Promise<string> {
  const { code, output } = await host.sh(command, BUSY_MS)
  expect(code, `${command}: ${output}`).toBe(0)
  return output.trim()
}

onContainers('mishaps', { name: 'mishaps', tolerated: [...FENCING_FAULTS, FLOWS_AT_EXIT] }, hosts => {
  const vms = new ProtectedVms(hosts)
  const bravo = () => hosts.machineOf(BRAVO)
  let vm: Vm

  const timeline = async (query = '') => (await hosts.list<TimelineEntry>(`timeline?${query}`)).reverse()
  const sentences = async (query?: string) => (await timeline(query)).map(({ sentence }) => sentence)
  const changeNetwork = (config: object, confirmWithinSeconds: number) =>
    hosts.api.change<Change>('PUT', `/api/v1/hosts/${BRAVO.name}/management-network`, { config, confirmWithinSeconds })
  /** Resolves with a check that the guest has not been paused since, and is protected again. */
  const watchGuest = async () => {
    const pauses = () =>
      run(bravo(), 'journalctl --sync; journalctl -u limiquantix-guard -o cat | grep pausing || true')
    const look = async () => [
      await processOf(bravo(), vm),
      bravo().boots,
      await pauses(),
      await sentences('kind=failover'),
    ]
    const before = await look()
    return async () => {
      await hosts.allOnline()
      await vms.untilProtected(vm, BRAVO.name)
      expect(await look()).toEqual(before)
      await vms.expectData(vm)
    }
  }

  afterAll(async () => await vms.stop())

  it('three hosts protect a guest', { timeout: TEST_MS }, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE)
    await vms.start('mishaps')
    vm = await vms.create('web', BRAVO.name)
  })

  it('a host that was cut off names its paused guest, and blames no other host', { timeout: TEST_MS }, async () => {
    await vms.untilProtected(vm, BRAVO.name)
    const since = new Date().toISOString()
    const isActive = async () =>
      (await hosts.list<Alert>('alerts?present=true')).some(({ title }) => title === 'bravo is not responding')
    await bravo().setLink(false)
    try {
      await until('the guard has paused it', async () => (await guardStateOf(bravo())).paused?.includes(vm.id), soon)
      await until('the others report bravo', isActive, soon)
      const log = () => run(bravo(), 'journalctl -u limiquantixd -o cat --since=-5min')
      await until('bravo reports itself', async () => (await log()).includes(READ_ONLY), soon)
    } finally {
      await bravo().setLink(true)
    }
    await until('the alert is resolved', async () => !(await isActive()), soon)
    await until(
      'bravo has caught up',
      async () => (await sentences(`since=${since}&kind=alert`)).includes(`Resolved: ${READ_ONLY}`),
      soon,
    )
    const entries = await sentences(`since=${since}&kind=alert,failover`)
    expect(entries.filter(each => each.includes('not responding') || each.includes('unexpectedly'))).toEqual([
      'bravo is not responding',
      'Resolved: bravo is not responding',
    ])
    expect(entries).toContain('High availability has paused web on bravo')
    expect(entries.indexOf('The system restarted web after the failure of bravo')).toBeGreaterThan(
      entries.indexOf('bravo is not responding'),
    )
    expect(await sentences(`object=web&kind=failover`)).toHaveLength(1)
  })

  it('the guest runs on through a mistyped management address', { timeout: TEST_MS }, async () => {
    await vms.moveTo(vm, BRAVO.name)
    const expectUntouched = await watchGuest()
    const { id } = await changeNetwork({ ...STATIC, addresses: ['10.0.3.16/24'], gateway: '10.0.3.2' }, REVERT_SECONDS)
    await until('bravo is cut off', async () => (await hosts.statuses()).bravo === 'unreachable', soon)
    const isReverted = async () => (await hosts.api.get<Change>(`/api/v1/changes/${id}`)).status === 'reverted'
    await until('the change is reverted', isReverted, soon)
    await expectUntouched()
    expect(await sentences('search=reverted')).toEqual([
      expect.stringMatching(/^The system reverted .*not confirmed in time/),
    ])
  })

  it('a pool without a free byte is freed in the UI after a power failure', { timeout: TEST_MS }, async () => {
    tolerate(/No space left/)
    const { id: poolId } = await hosts.named<Pool>('pools', 'nas')
    const spare = {
      name: 'spare',
      poolId,
      sizeBytes: 2 ** 28,
      provisioning: 'thick',
    }
    await taskDone(hosts.api, await hosts.api.post('/api/v1/volumes', spare), BUSY_MS)
    const root = `/run/limiquantix-pools/${poolId}`
    await run(
      hosts.first,
      `mount -o remount,size=400m ${root}; cat /dev/zero >${root}/filler; [ $(stat -f -c %a ${root}) = 0 ]`,
    )

    await Promise.all(hosts.all.map(host => host.off()))
    await Promise.all(hosts.all.map(host => host.boot()))
    await hosts.logIn()
    const statuses = async () => (await hosts.named<Pool>('pools', 'nas')).state.hosts?.map(({ status }) => status)
    await expect.poll(statuses, { timeout: BUSY_MS, interval: 1_000 }).toEqual(['online', 'online', 'online'])
    expect((await hosts.named<Pool>('pools', 'nas')).state).toMatchObject({ alert: 'critical', availableBytes: 0 })

    const browser = await openBrowser()
    try {
      const visitor = await Visitor.open(browser, hosts.first.url)
      await visitor.login(PASSWORD)
      const { page } = visitor
      await page.goto('/volumes')
      await page.getByRole('checkbox', { name: /spare/ }).check()
      await page.getByRole('button', { name: 'Delete', exact: true }).click()
      await page.getByRole('alertdialog').getByText('You can undo this').waitFor()
      await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
      await until(
        'there is space',
        async () => (await hosts.named<Pool>('pools', 'nas')).state.availableBytes > 0,
        soon,
      )
    } finally {
      await browser.close()
    }
    await until('the guest runs', async () => (await vms.stateOf(vm)).power === 'running', soon)
    await vms.expectData(vm)
    // The checks of the export have left no files.
    expect(await run(hosts.first, `ls -A ${root} | grep -v ${poolId}`)).not.toMatch(/^\.limiquantix-[0-9a-f-]{36}$/m)
  })

  it('the guest runs on while either link of an LACP bond is silent', { timeout: TEST_MS }, async () => {
    const partner = lacpSwitch(command => run(bravo(), command))
    await partner.connect(BRAVO.address)
    await partner.untilAllAreUsed()
    await hosts.allOnline()
    if ((await vms.stateOf(vm)).hostName !== BRAVO.name) await vms.moveTo(vm, BRAVO.name)
    await vms.untilProtected(vm, BRAVO.name)
    const expectUntouched = await watchGuest()
    for (const card of partner.cards) {
      await partner.untilAllAreUsed()
      const renewedAt = async () => (await guardStateOf(bravo())).term?.since ?? expect.fail('there is no term')
      const before = await renewedAt()
      await partner.setSilent(card, true)
      await until(
        'the lease outlasts the time to a pause',
        async () => (await renewedAt()) > before + TIMES.pauseMs,
        soon,
      )
      expect(await run(bravo(), 'ovs-appctl bond/show bond-uplink')).toContain(`${card}: disabled`)
      await partner.setSilent(card, false)
    }
    await expectUntouched()
  })
})
