import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ApiClient } from '../../lib/api.ts'
import { BASE, DIRECTORY_PASSWORD, startOpenLdap } from '../../lib/identity/openldap.ts'
import { startDomainController } from '../../lib/identity/samba.ts'
import { PASSWORD, type StageContext } from '../../system/context.ts'
import { logIn, ROUTER, statusOfVms } from './users.ts'

const SETTINGS = '/api/v1/settings/ldap'
const SOON = { timeout: 30_000, interval: 200 }
const BEGIN_TOTP = '/api/v1/account/two-factor/actions/begin-totp'

export function ldapStage(context: StageContext): void {
  const as = (username: string, password = DIRECTORY_PASSWORD) => logIn(context.api, { username, password })
  /** Resolves with a function that uses the token. */
  const newToken = async (api: ApiClient) => {
    const { secret } = await api.post<{ secret: string }>('/api/v1/account/tokens', { name: 'script' })
    return async () => (await api.call('GET', '/api/v1/vms', { headers: { authorization: `Bearer ${secret}` } })).status
  }

  describe('with OpenLDAP', () => {
    let first: Awaited<ReturnType<typeof startOpenLdap>>
    beforeAll(async () => {
      first = await startOpenLdap()
    })
    afterAll(() => first.stop())

    const groups = [
      { group: 'Operations', role: 'operator' },
      { group: 'CN=staff, DC=example, DC=org', role: 'viewer' },
    ]
    const save = (change: object = {}) =>
      context.api.change('PUT', SETTINGS, {
        enabled: true,
        servers: [`ldap://${ROUTER}:${first.port}`],
        groups,
        ...first.settings,
        ...change,
      })

    it('wrong settings are refused with the reason', async () => {
      await expect(save({ ca: null })).rejects.toThrow('not issued by a CA that is trusted')
      await expect(save({ ca: null, servers: [`${ROUTER}:${first.tlsPort}`] })).rejects.toThrow('not issued by a CA')
      await expect(save({ bindPassword: 'wrong' })).rejects.toThrow('rejected the bind DN or its password')
      await expect(save({ baseDn: `ou=none,${BASE}` })).rejects.toThrow('does not exist')
      expect((await as('grace')).status).toBe(401)
    })

    it('the administrator turns it on in the browser, and looks up a user in a nested group', async () => {
      const { page } = context.visitor
      await page.goto('/settings?tab=ldap')
      await page.getByLabel('Type').selectOption('ldap')
      await page.getByLabel(/^Servers/).fill(`${ROUTER}:${first.tlsPort}`)
      await page.getByLabel(/^Base DN/).fill(BASE)
      await page.getByLabel('Bind DN').fill(first.settings.bindDn)
      await page.getByLabel('Bind password').fill(first.settings.bindPassword)
      await page.getByLabel('CA certificate').fill(first.settings.ca)
      await page.getByRole('button', { name: 'Add a group' }).click()
      await page.getByLabel('Group 1', { exact: true }).fill('operations')
      await page.getByRole('button', { name: 'Save and turn on' }).click()
      await page.getByLabel('User name').fill('grace')
      await page.getByRole('button', { name: 'Look up' }).click()
      await page.getByText(`cn=operations,${BASE}`).waitFor()
      expect(await context.visitor.accessibilityFindings()).toEqual([])
      await context.visitor.screenshot('logins ldap')
      expect((await as(' Grace ')).body).toMatchObject({ username: 'grace', role: 'viewer', hasPassword: false })
    })

    it('the bind password is not returned, recorded or sent to another server', async () => {
      for (const path of [SETTINGS, '/api/v1/timeline'])
        expect(JSON.stringify(await context.api.get(path))).not.toContain(first.settings.bindPassword)
      await expect(save({ bindPassword: null })).rejects.toThrow('Enter the password of the bind account')
    })

    it('roles follow the groups, by name or DN, over StartTLS', async () => {
      const before = await as('grace')
      await save()
      expect(await statusOfVms(before.api)).toBe(401)
      expect((await as('visitor')).body.message).toContain('not been assigned a role')
      expect((await as('ken')).body.role).toBe('viewer')
      expect((await as('grace')).body.role).toBe('operator')
    })

    it('a grant to a group reaches the users of its directory group', async () => {
      await context.api.post('/api/v1/user-groups', { name: 'operations', externalGroups: ['Operations'] })
      await context.api.post('/api/v1/grants', { roleId: 'auditor', userGroupId: 'operations', installation: true })
      const statusOfAudit = async (name: string) => (await (await as(name)).api.call('GET', '/api/v1/audit')).status
      expect([await statusOfAudit('grace'), await statusOfAudit('ken')]).toEqual([200, 403])
    })

    it.each([
      ['a wrong password', 'grace', 'wrong'],
      ['an empty password', 'grace', ''],
      ['a wildcard', 'gra*', DIRECTORY_PASSWORD],
      ['the name of a local user', 'admin', DIRECTORY_PASSWORD],
    ])('%s is refused', async (_, username, password) => {
      expect((await as(username, password)).status).toBe(401)
    })

    it('a renamed user keeps the account, and confirms changes with the password of the directory', async () => {
      await first.modify(`dn: uid=ken,${BASE}\nchangetype: modrdn\nnewrdn: uid=kenneth\ndeleteoldrdn: 1\n
dn: cn=staff,${BASE}\nchangetype: modify\nreplace: memberUid\nmemberUid: kenneth\n`)
      const { api, body } = await as('kenneth')
      expect(body.username).toBe('ken')
      await expect(api.post(BEGIN_TOTP, { password: 'wrong' })).rejects.toThrow('password is wrong')
      expect(await api.post(BEGIN_TOTP, { password: DIRECTORY_PASSWORD })).toHaveProperty('secret')
    })

    it('a token and a session end when their user loses the group in the directory, and the token returns with it', async () => {
      const { api } = await as('kenneth')
      const statusOfToken = await newToken(api)
      const setMember = async (uid: string) => {
        await first.modify(`dn: cn=staff,${BASE}\nchangetype: modify\nreplace: memberUid\nmemberUid: ${uid}\n`)
        // Saving the same settings only brings the next check forward.
        await save()
      }
      expect(await statusOfToken()).toBe(200)
      await setMember('another')
      await expect.poll(statusOfToken, SOON).toBe(401)
      expect(await statusOfVms(api)).toBe(401)
      await setMember('kenneth')
      await expect.poll(statusOfToken, SOON).toBe(200)
    })

    it('the next server takes over; without any, local users still log in', async () => {
      const other = await startOpenLdap()
      const servers = [other, first].map(({ tlsPort }) => `ldaps://${ROUTER}:${tlsPort}`)
      await save({ servers, ca: first.settings.ca + other.settings.ca }).finally(other.stop)
      const grace = await as('grace')
      await first.stop()
      expect((await as('grace')).body.message).toContain('The directory is not available')
      expect((await as('admin', PASSWORD)).status).toBe(200)
      expect(await statusOfVms(grace.api)).toBe(200)
      await save({ enabled: false })
      expect(await statusOfVms(grace.api)).toBe(401)
    })
  })

  if (process.env.FULL !== '1') return
  it('users of Active Directory log in with each form of their name, until they are disabled', async () => {
    await using controller = await startDomainController()
    await controller.tool('user', 'add', 'jdoe', DIRECTORY_PASSWORD, '--given-name=Jörg', '--surname=Doe (IT)')
    for (const [group, member] of [
      ['IT', 'jdoe'],
      ['VM Admins', 'IT'],
    ] as const) {
      await controller.tool('group', 'add', group)
      await controller.tool('group', 'addmembers', group, member)
    }
    const groups = [{ group: 'VM Admins', role: 'administrator' }]
    const save = () =>
      context.api.change('PUT', SETTINGS, { enabled: true, servers: [ROUTER], groups, ...controller.settings })
    await save()
    for (const name of ['jdoe', 'CORP\\JDoe', 'jdoe@corp.example'])
      expect((await as(name)).body).toMatchObject({ username: 'jdoe', role: 'administrator' })
    expect(await (await as('jdoe')).api.post(BEGIN_TOTP, { password: DIRECTORY_PASSWORD })).toHaveProperty('secret')
    const statusOfToken = await newToken((await as('jdoe')).api)
    expect(await statusOfToken()).toBe(200)
    await controller.tool('user', 'disable', 'jdoe')
    await save()
    await expect.poll(statusOfToken, SOON).toBe(401)
    expect((await as('jdoe')).status).toBe(401)
  })
}
