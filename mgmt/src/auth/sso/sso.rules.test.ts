import { expect, it } from 'vitest'
import { ROLES, type Role } from '../../core/api/permissions.ts'
import { rolesInDoubt } from './sso.rules.ts'
import { NO_SSO, type SsoConfig } from './sso.schema.ts'

const ADMINS = { group: 'admins', role: 'administrator' } as const
const PRESENT: SsoConfig = { ...NO_SSO, enabled: true, groups: [ADMINS], otherwise: 'operator' }

it.each<[Partial<SsoConfig>, readonly Role[]]>([
  [{ name: 'Company', clientSecret: 'renewed' }, []],
  [{ groups: [{ ...ADMINS, group: 'Admins' }] }, []],
  [{ groups: [ADMINS, { group: 'staff', role: 'operator' }] }, []],
  [{ groups: [ADMINS, { group: 'guests', role: 'viewer' }] }, ['operator']],
  [{ groups: [{ ...ADMINS, role: 'operator' }] }, ['administrator']],
  [{ otherwise: null }, ['operator']],
  [{ groupsClaim: 'roles' }, ROLES],
  [{ clientId: 'another' }, ROLES],
  [{ issuer: 'https://other.example.org' }, ROLES],
])('after the change %j, users may have lost the roles %j', (change, roles) => {
  expect(rolesInDoubt(PRESENT, { ...PRESENT, ...change })).toEqual(roles)
})
