import { readFile } from 'node:fs/promises'
import { beforeEach, describe, expect, it } from 'vitest'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { HostUpdate } from '../../../mgmt/src/host/updates/update.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { BUSY_MS, CHARLIE, soon, type ThreeHosts } from '../three-hosts.ts'
import { GOOD } from '../update.images.ts'

const NEW_ADDRESS = '10.0.2.18'

async function charlie(hosts: ThreeHosts): Promise<string> {
  const found = (await hosts.list<Host>('hosts')).find(({ name }) => name === 'charlie')
  return found === undefined ? expect.fail('charlie is not in the list') : `/api/v1/hosts/${found.id}`
}
const member = async (hosts: ThreeHosts) => (await hosts.cluster()).members.find(({ name }) => name === 'charlie')

export function newAddressStage(hosts: ThreeHosts): void {
  describe('a member', () => {
    beforeEach(async () => await hosts.allOnline(), BUSY_MS)

    it('gets another address, which the others learn', async () => {
      const { api } = hosts
      const path = `${await charlie(hosts)}/management-network`
      const config = { method: 'static', addresses: [`${NEW_ADDRESS}/24`], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
      const change = await api.change<Change>('PUT', path, { config, confirmWithinSeconds: 600 })
      await hosts.leadTo(CHARLIE, NEW_ADDRESS)
      await hosts.confirm(change)
      const isKnown = async () =>
        (await member(hosts))?.addresses.includes(NEW_ADDRESS) && (await member(hosts))?.status === 'online'
      await until('the others know it', isKnown, soon)
      expect(await api.get(path)).toMatchObject({ config: { addresses: [`${NEW_ADDRESS}/24`] } })
    }, 1_200_000)
  })
}

export function otherVersionStage(hosts: ThreeHosts, bundle: () => string): void {
  describe('a member', () => {
    beforeEach(async () => await hosts.allOnline(), BUSY_MS)
    /** Asked through the first host, which shows that it is a member. */
    const runs = async (version: string) =>
      (await hosts.api.get<HostUpdate>(`${await charlie(hosts)}/update`)).running === version

    it('runs another version than the others, and returns to the one before', async () => {
      const { api } = hosts
      const update = `${await charlie(hosts)}/update`
      const { running: shipped } = await api.get<HostUpdate>(update)
      const body = await readFile(bundle())
      const onCharlie = await hosts.loggedIn(CHARLIE)
      const { status, bytes } = await onCharlie.call('POST', `${update}/bundle`, { body, timeoutMs: BUSY_MS })
      expect(status, bytes.toString()).toBe(200)
      await taskDone(api, await api.post(`${update}/actions/install`), BUSY_MS)
      await hosts.reboot(CHARLIE)
      await until('it is a member with the new version', () => runs(GOOD), soon)
      // What changes while the versions differ is there in both.
      await api.post('/api/v1/tokens', { name: 'while-newer', role: 'viewer' })
      await until('the update is complete', async () => !(await api.get<HostUpdate>(update)).isOnTrial, soon)

      await api.call('POST', `${update}/actions/start-other`, { timeoutMs: BUSY_MS })
      await hosts.reboot(CHARLIE)
      await until('it is a member with the version before', () => runs(shipped), soon)
      const tokens = await hosts.list<{ name: string }>('tokens', await hosts.loggedIn(CHARLIE))
      expect(tokens.map(({ name }) => name)).toContain('while-newer')
      await until('it votes', async () => (await member(hosts))?.voter, soon)
    }, 3_600_000)
  })
}
