import { expect, it } from 'vitest'
import { componentsOf, domainOf, isWithin } from './dn.rules.ts'
import { groupKey, plainGroup } from './external.rules.ts'

it.each([
  ['cn=Sales\\, EMEA,ou=apps', 'CN=sales\\2C emea,OU=Apps'],
  ['cn=Sales\\, EMEA,ou=apps', 'cn="Sales, EMEA" , ou = apps'],
  ['cn=Büro,ou=apps', 'cn=B\\C3\\9Cro,ou=apps'],
  ['cn=R\\+D+l=Köln,ou=apps', 'l=Ko\u0308ln + cn=R\\2bD, ou=apps'],
  ['cn=\\#1 team,ou=apps', 'cn=\\231  team,ou=apps'],
])('%s is the same group as %s, also as releases have stored it', (one, other) => {
  expect(groupKey(other)).toBe(groupKey(one))
  expect(groupKey(plainGroup(other))).toBe(groupKey(one))
})

it.each([
  ['cn=admins,ou=apps', 'cn=admins\\,ou=apps'],
  ['cn=admins,ou=apps', 'cn=admins+ou=apps'],
  ['cn=a\\2cb', 'cn=a\\\\2cb'],
])('%s is another group than %s', (one, other) => {
  expect(groupKey(other)).not.toBe(groupKey(one))
})

it.each(['', 'admins', '/it/a=b', 'cn=a,', 'cn=a,b', 'cn=a\\'])('%j is no DN', text => {
  expect(componentsOf(text)).toBeUndefined()
})

it('finds the base and the domain of an entry by whole components', () => {
  expect(isWithin('cn=a,OU=Apps, dc=example', 'ou=apps,dc=example')).toBe(true)
  expect(isWithin('cn=a\\,ou=apps,dc=example', 'ou=apps,dc=example')).toBe(false)
  expect(isWithin('dc=example', 'ou=apps,dc=example')).toBe(false)
  expect(domainOf('CN=J Doe,CN=Users,DC=EU,DC=corp,DC=example')).toBe('eu.corp.example')
})
