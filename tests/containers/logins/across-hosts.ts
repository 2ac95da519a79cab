import { expect } from 'vitest'
import type { ActiveSession } from '../../../mgmt/src/auth/auth.schema.ts'
import { totpCode } from '../../lib/identity/chroot.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD } from '../../system/context.ts'
import { CHARLIE, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { logIn, statusOfVms } from './users.ts'

const ACTIONS = '/api/v1/account/two-factor/actions'
const EDSGER = { username: 'edsger', password: PASSWORD }

export function loginChecks(hosts: ContainerHosts) {
  let secret = ''
  return {
    async expectSharedFactorsAndSessions() {
      await hosts.api.post('/api/v1/users', { name: 'edsger', role: 'viewer', password: PASSWORD })
      const { api } = await logIn(hosts.api, EDSGER)
      secret = (await api.post<{ secret: string }>(`${ACTIONS}/begin-totp`, { password: PASSWORD })).secret
      const added = await api.post<{ recoveryCodes: [string, string] }>(`${ACTIONS}/add-totp`, {
        code: await totpCode(secret),
      })
      const [code, next] = added.recoveryCodes

      const charlie = await hosts.loggedIn(CHARLIE)
      await until(
        'charlie knows',
        async () => (await charlie.get<{ twoFactor: boolean }>('/api/v1/users/edsger')).twoFactor,
        soon,
      )
      const there = await logIn(charlie, { ...EDSGER, code })
      expect((await logIn(hosts.api, { ...EDSGER, code })).status).toBe(401)

      const here = await logIn(hosts.api, { ...EDSGER, code: next })
      const sessions = await hosts.list<ActiveSession>('sessions', here.api)
      expect(sessions.map(({ username }) => username)).toEqual(['edsger', 'edsger', 'edsger'])
      const remote = (await hosts.list<ActiveSession>('sessions', there.api)).find(({ current }) => current)
      expect((await here.api.call('DELETE', `/api/v1/hosts/${remote?.hostId}/sessions/${remote?.id}`)).status).toBe(204)
      expect([await statusOfVms(here.api), await statusOfVms(there.api)]).toEqual([200, 401])
    },

    async expectLoginWithoutQuorum() {
      const credentials = { ...EDSGER, code: await totpCode(secret, 1) }
      expect((await logIn(hosts.api, credentials)).status).toBe(200)
      expect((await logIn(hosts.api, credentials)).status).toBe(401)
    },
  }
}
