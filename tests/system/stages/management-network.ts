import { beforeAll, describe, expect, it } from 'vitest'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import type { ManagementNetwork } from '../../../mgmt/src/host/management/management.schema.ts'
import { until } from '../../lib/wait.ts'
import { becomes, connection, hostPath, REVERTED_BY_RESTART, RULES, US } from '../changes.ts'
import type { StageContext } from '../context.ts'

/** The address that QEMU's user network assigns by DHCP, as a fixed one: it is reachable. */
const RIGHT = { method: 'static', addresses: ['10.0.2.15/24'], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
/** QEMU forwards no connection there. */
const WRONG = { method: 'static', addresses: ['10.9.9.9/24'], dns: [] }

/** A network other than that of the tests, for the firewall. */
const OTHERS = '192.0.2.0/24'

const pathOf = async (context: StageContext, part = 'management-network') => `${await hostPath(context)}/${part}`

const addresses = (context: StageContext) => context.run('ip -c=never -4 -o addr show dev br-uplink')

/** systemd-networkd applies a change after the service has handed it over, and adds and removes addresses separately. */
async function expectAddress(context: StageContext, address: string, method: 'static' | 'dhcp'): Promise<void> {
  const shown = async () =>
    [...(await addresses(context)).matchAll(/inet (\S+) (.*)/g)].map(([, each, flags]) => ({
      address: each,
      method: flags?.includes('dynamic') ? 'dhcp' : 'static',
    }))
  await expect.poll(shown, { timeout: 60_000, interval: 200 }).toEqual([{ address, method }])
}

const propose = async (context: StageContext, config: object, confirmWithinSeconds: number): Promise<Change> =>
  await context.api.change<Change>('PUT', await pathOf(context), { config, confirmWithinSeconds })

const filter = async (context: StageContext, sources: string[], confirmWithinSeconds: number): Promise<Change> =>
  await context.api.change<Change>('PUT', await pathOf(context, 'firewall'), {
    config: { sources },
    confirmWithinSeconds,
  })

/** Before the reboot, which decides about the last of these changes. */
export function managementNetworkStage(context: StageContext): void {
  describe('the management network', () => {
    // An open page reports in the browser's console that its server is unreachable.
    beforeAll(() => context.visitor.page.goto('about:blank'))

    it('with a wrong address, disconnects the host, and is reverted automatically', async () => {
      const { id } = await propose(context, WRONG, 30)
      await expectAddress(context, '10.9.9.9/24', 'static')
      const ended = await becomes(context, id, 'reverted', 120_000)
      expect(ended.reason).toBe('it was not confirmed in time')
      await expectAddress(context, '10.0.2.15/24', 'dhcp')
      expect(await context.api.get<ManagementNetwork>(await pathOf(context))).toMatchObject({
        config: { method: 'dhcp' },
      })
    }, 300_000)

    it('with a right one, is kept when that is confirmed from a new connection', async () => {
      const { id } = await propose(context, RIGHT, 120)
      const old = context.api
      await expectAddress(context, '10.0.2.15/24', 'static')
      await becomes(context, id, 'waiting', 60_000)
      expect(context.api).not.toBe(old)
      const kept = await context.api.post<Change>(`/api/v1/changes/${id}/actions/confirm`)
      expect(kept.status).toBe('confirmed')
      await expectAddress(context, '10.0.2.15/24', 'static')
      expect(await context.run('cat /var/lib/limiquantix/management-network.json')).toContain('10.0.2.15/24')
    }, 180_000)

    it('behind a firewall that only allows another network, is unreachable, and reachable again automatically', async () => {
      const { id } = await filter(context, [OTHERS], 30)
      await until('the rules are in effect', async () => (await context.run(`${RULES} || true`)).includes(OTHERS), {
        deadlineMs: 30_000,
      })
      await expect(connection(context)).rejects.toThrow()
      const ended = await becomes(context, id, 'reverted', 120_000)
      expect(ended.reason).toBe('it was not confirmed in time')
      expect((await context.machine.sh(RULES)).code).not.toBe(0)
    }, 180_000)

    it('behind one that allows the tests, is kept', async () => {
      const { id } = await filter(context, [US], 120)
      await becomes(context, id, 'waiting', 60_000)
      expect((await context.api.post<Change>(`/api/v1/changes/${id}/actions/confirm`)).status).toBe('confirmed')
      expect(await context.run(RULES)).toContain(`ip saddr ${US} accept`)
    }, 120_000)

    it('has a pending change when the host is rebooted', async () => {
      const { id } = await propose(context, { method: 'dhcp' }, 600)
      await expectAddress(context, '10.0.2.15/24', 'dhcp')
      await becomes(context, id, 'waiting', 60_000)
    }, 120_000)
  })
}

/** After the reboot: confirmed settings are in effect, others are reverted. */
export async function expectNetworkAfterReboot(context: StageContext): Promise<void> {
  // The service responds before a slow revert has ended.
  const changes = async () => (await context.api.get<{ items: Change[] }>('/api/v1/changes')).items
  await expect.poll(changes, { timeout: 120_000, interval: 500 }).toMatchObject([REVERTED_BY_RESTART])
  expect(await context.run(RULES)).toContain(`ip saddr ${US} accept`)
  expect(await context.api.get<ManagementNetwork>(await pathOf(context))).toMatchObject({
    config: RIGHT,
    state: { problem: null },
  })
  await expectAddress(context, '10.0.2.15/24', 'static')
}
