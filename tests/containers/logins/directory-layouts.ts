import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { LdapUser } from '../../../mgmt/src/auth/ldap/ldap.schema.ts'
import { BASE, DIRECTORY_PASSWORD, group, person, startOpenLdap } from '../../lib/identity/openldap.ts'
import type { StageContext } from '../../system/context.ts'
import { logIn, ROUTER } from './users.ts'

const SETTINGS = '/api/v1/settings/ldap'
const READER = `uid=visitor,${BASE}`
const TEXT = 'EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15'

/** The names of Active Directory, and the overlay with which an entry responds as it would in FreeIPA. */
const SCHEMA = `moduleload /usr/lib/ldap/retcode
attributetype ( 1.2.840.113556.1.4.221 NAME 'sAMAccountName' ${TEXT} )
attributetype ( 1.2.840.113556.1.4.656 NAME 'userPrincipalName' ${TEXT} )
objectclass ( 1.2.840.113556.1.5.9 NAME 'user' AUXILIARY MAY ( sAMAccountName $ userPrincipalName ) )
objectclass ( 1.2.840.113556.1.3.30 NAME 'computer' AUXILIARY )`
const CONFIG = `overlay retcode
retcode-parent "ou=refused,${BASE}"
retcode-item "uid=disabled" 53 op=bind
retcode-item "uid=locked" 19 op=bind
access to * by dn.exact="${READER}" read by * auth`

const below = (parent: string, entry: string) => entry.replace(`,${BASE}\n`, `,${parent},${BASE}\n`)
const unit = (ou: string) => `dn: ou=${ou},${BASE}\nobjectClass: organizationalUnit\nou: ${ou}\n`
const account = (domain: string, name: string, upn: string) =>
  `${below(`dc=${domain}`, person(`${domain}-${name}`, name))}objectClass: user\nsAMAccountName: ${name}\nuserPrincipalName: ${upn}\n`

const ENTRIES = [
  ...['people', 'departments', 'apps', 'refused'].map(unit),
  ...['ada', 'eve', 'many'].map(uid => `${below('ou=people', person(uid, uid))}mail: ${uid}@mail.example\n`),
  below('ou=departments', group('it', 'uid=ada,ou=people')),
  below('ou=apps', group('vm-admins', 'cn=it,ou=departments')),
  below('ou=apps', group('Sales\\, EMEA', 'uid=eve,ou=people')).replace('cn: Sales\\,', 'cn: Sales,'),
  ...Array.from({ length: 600 }, (_, index) => below('ou=apps', group(`team-${index}`, 'uid=many,ou=people'))),
  `dn: cn=compat,${BASE}\nobjectClass: organizationalRole\ncn: compat\n`,
  below('cn=compat', person('ada', 'ada')),
  ...['disabled', 'locked'].map(uid => below('ou=refused', person(uid, uid))),
  ...['eu', 'us'].map(dc => `dn: dc=${dc},${BASE}\nobjectClass: domain\ndc: ${dc}\n`),
  account('eu', 'jdoe', 'jdoe@eu.example.org'),
  account('us', 'jdoe', 'jdoe@us.example.org'),
  account('eu', 'mmeier', 'max.meier@brand.example'),
]

/** Directories as companies have them. OpenLDAP imitates the trees of FreeIPA and of a forest of Active Directory. */
export function directoryLayoutsStage(context: StageContext): void {
  describe('a directory', () => {
    let server: Awaited<ReturnType<typeof startOpenLdap>>
    beforeAll(async () => {
      server = await startOpenLdap({ schema: SCHEMA, config: CONFIG, entries: ENTRIES })
    })
    afterAll(() => server.stop())

    const as = (username: string) => logIn(context.api, { username, password: DIRECTORY_PASSWORD })
    const save = (change: object = {}) =>
      context.api.change('PUT', SETTINGS, {
        ...server.settings,
        enabled: true,
        servers: [`${ROUTER}:${server.tlsPort}`],
        bindDn: READER,
        bindPassword: DIRECTORY_PASSWORD,
        groupBaseDn: `ou=apps,${BASE}`,
        groups: [
          { group: 'vm-admins', role: 'administrator' },
          { group: `CN=Sales\\, EMEA, OU=apps, ${BASE}`, role: 'operator' },
          { group: 'team-599', role: 'operator' },
        ],
        otherwise: 'viewer',
        ...change,
      })
    const groupsOf = async (name: string) =>
      (await context.api.get<LdapUser>(`${SETTINGS}/user?username=${name}`)).groups

    it('gives a role through a group outside both base DNs', async () => {
      await save({ baseDn: `ou=people,${BASE}` })
      expect((await as('ada')).body.role).toBe('administrator')
      expect(await groupsOf('ada')).toEqual([`cn=vm-admins,ou=apps,${BASE}`])
    })

    it('matches a DN in any spelling, for roles and for grants', async () => {
      await context.api.post('/api/v1/user-groups', {
        name: 'sales',
        externalGroups: [`cn=sales\\, emea, ou=apps, ${BASE}`],
      })
      await context.api.post('/api/v1/grants', { roleId: 'auditor', userGroupId: 'sales', installation: true })
      const { body } = await as('eve')
      expect(body.role).toBe('operator')
      expect(body.permissions).toContain('audit:read')
    })

    it('finds more groups than the server returns to one search', async () => {
      expect(await groupsOf('many')).toHaveLength(600)
      expect((await as('many')).body.role).toBe('operator')
    })

    it('of FreeIPA takes a user whom it repeats, and refuses disabled and locked ones', async () => {
      await save()
      expect((await as('ada')).body.username).toBe('ada')
      for (const name of ['disabled', 'locked']) expect((await as(name)).status).toBe(401)
      await expect(save({ bindDn: `uid=disabled,ou=refused,${BASE}` })).rejects.toThrow('LDAP result 53')
    })

    it('is searched with the filter and the attribute of the settings', async () => {
      await expect(save({ userFilter: '(uid=eve' })).rejects.toThrow('Enter a filter')
      await save({ loginAttribute: 'mail', userFilter: '(!(uid=eve))' })
      expect((await as('ada@mail.example')).body).toMatchObject({ username: 'ada', role: 'administrator' })
      for (const name of ['ada', 'eve@mail.example']) expect((await as(name)).status).toBe(401)
    })

    it('of several domains tells users of the same name apart', async () => {
      await save({ type: 'active-directory' })
      expect((await as('EU\\jdoe')).body.username).toBe('jdoe')
      for (const name of ['jdoe@us.example.org', 'US\\JDoe'])
        expect((await as(name)).body.username).toBe('jdoe@us.example.org')
      for (const name of ['mmeier@eu.example.org', 'max.meier@brand.example'])
        expect((await as(name)).body.username).toBe('mmeier')
      for (const name of ['jdoe', 'mmeier@us.example.org']) expect((await as(name)).status).toBe(401)
      await save({ enabled: false })
    })
  })
}
