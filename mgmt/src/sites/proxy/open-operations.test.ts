import { expect, it } from 'vitest'
import { declaredOperations } from '../../testing/route-table.ts'

const OPERATIONS = await declaredOperations()
const openAmong = (matches: (operation: (typeof OPERATIONS)[number]) => boolean) =>
  OPERATIONS.filter(each => matches(each) && each.sites === 'open').map(each => each.operationId)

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
    ({ method, path, tags = [] }) =>
      method !== 'GET' && (tags.some(tag => TAGS.includes(tag)) || KEYS.test(path) || HOSTS.test(path)),
  )
  expect(changes).toEqual([])
  expect(openAmong(each => ['public', 'self'].includes(each.permission ?? '')).sort()).toEqual([
    'getApiInfo',
    'getOpenApiDocument',
    'getOwnPermissions',
    'getSetupStatus',
  ])
})

it('keeps the terminal of a host closed', () => {
  expect(OPERATIONS.find(({ operationId }) => operationId === 'openHostTerminal')?.sites).toBe('closed')
})
