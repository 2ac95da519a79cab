import { beforeEach, describe, expect, it } from 'vitest'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import { until } from '../../lib/wait.ts'
import { BUSY_MS, CHARLIE, soon, type ThreeHosts } from '../three-hosts.ts'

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
