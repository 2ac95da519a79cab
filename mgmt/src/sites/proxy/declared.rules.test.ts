import { expect, it } from 'vitest'
import document from '../../../openapi.json' with { type: 'json' }
import { CLOSED_TO_SITES, OPEN_TO_SITES } from './declared.rules.ts'

type Described = { operationId: string; summary?: string; description?: string; tags: string[]; 'x-permission': string }
const OPERATIONS = Object.entries<Record<string, Described>>(document.paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({ ...operation, method, path })),
)
const openAmong = (matches: (operation: (typeof OPERATIONS)[number]) => boolean) =>
  OPERATIONS.filter(each => matches(each) && OPEN_TO_SITES.has(each.operationId)).map(each => each.operationId)

it('declares each operation once as open or closed to other sites, in declared.rules.ts', () => {
  const declared = [...OPEN_TO_SITES, ...CLOSED_TO_SITES]
  expect(declared.toSorted()).toEqual(OPERATIONS.map(each => each.operationId).sort())
})

it('opens no call between hosts', () => {
  const BETWEEN_HOSTS = /(for|by) other hosts|between the hosts|to each other/
  expect(openAmong(({ summary, description }) => BETWEEN_HOSTS.test(`${summary} ${description}`))).toEqual([])
})

it('opens nothing that the manual reserves for a login at the site itself', () => {
  const TAGS = ['auth', 'permissions', 'sites', 'installation', 'network-boot']
  const KEYS =
    /\/certificate|passphrase$|rotate-keys|\/security(\/|$)|\/settings\/(ldap|saml|single|two|customer|audit)/
  const HOSTS = /\/cluster\/(members|plans|actions\/join)$|\{reportId\}/
  const changes = openAmong(
    ({ method, path, tags }) =>
      method !== 'get' && (tags.some(tag => TAGS.includes(tag)) || KEYS.test(path) || HOSTS.test(path)),
  )
  expect(changes).toEqual([])
  expect(openAmong(each => ['public', 'self'].includes(each['x-permission'])).sort()).toEqual([
    'getApiInfo',
    'getOpenApiDocument',
    'getOwnPermissions',
    'getSetupStatus',
  ])
})
