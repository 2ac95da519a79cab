import { expect, it } from 'vitest'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import { FAILING_MS } from '../../../mgmt/src/monitoring/alerts/failing-checks.ts'
import { until } from '../../lib/wait.ts'
import { administratorAt } from '../../system/administrator.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'

const SOCKET = '/run/openvswitch/db.sock'
const LINK_METRIC = 'limiquantix_uplink_up{'
const TITLE = 'Monitoring is incomplete'

/** The other two hosts run for just as long, so a check that never works on a compute host or a witness would show. */
export function failingChecksStage(hosts: ContainerHosts): void {
  it('only a host that cannot read its links reports incomplete monitoring', { timeout: 1_200_000 }, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    const bravo = hosts.machineOf(BRAVO)
    const alerts = async () => (await hosts.list<Alert>('alerts')).filter(({ title }) => title.startsWith(TITLE))
    const api = await hosts.loggedIn(BRAVO)
    const scrape = async () => (await api.call('GET', '/api/v1/metrics')).bytes.toString()
    await expect.poll(scrape).toContain(LINK_METRIC)
    expect((await bravo.sh(`mv ${SOCKET} ${SOCKET}.away`)).code).toBe(0)

    const raised = await until(TITLE, async () => (await alerts())[0], { ...soon, deadlineMs: FAILING_MS + BUSY_MS })
    expect(raised).toMatchObject({ severity: 'warning', message: expect.stringMatching(/failing: .*networks/) })
    const { output } = await bravo.sh("journalctl --all --output=verbose --grep='a monitoring check keeps failing'")
    expect(output).toContain(SOCKET)
    const metrics = await scrape()
    expect(metrics).toContain('limiquantix_host_')
    expect(metrics).not.toContain(LINK_METRIC)
    await using visitor = await administratorAt(hosts.first.url, BUSY_MS)
    await visitor.page.goto('/alerts')
    await visitor.page.getByText(raised.title).first().waitFor()
    await visitor.screenshot('incomplete monitoring')

    await bravo.sh(`mv ${SOCKET}.away ${SOCKET}`)
    await until('it is resolved', async () => (await alerts()).every(({ endedAt }) => endedAt !== null), soon)
    expect(await alerts()).toMatchObject([{ title: `${TITLE} on bravo` }])
  })
}
