import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { settingsRoutes } from '../settings.routes.ts'
import { LdapLookupQuery, LdapSettings, LdapUpdate, LdapUser } from './ldap.schema.ts'
import type { LdapService } from './ldap.service.ts'

export const ldapRoutes =
  (ldap: LdapService): Routes =>
  api => {
    const { route } = operationsOf(api, 'settings')

    settingsRoutes(api, {
      path: 'ldap',
      operation: 'LdapSettings',
      summaries: {
        get: 'Get the LDAP settings',
        put: 'Change the LDAP settings; verifies the servers before enabling them',
      },
      schemas: { settings: LdapSettings, update: LdapUpdate },
      service: ldap,
    })

    route('GET /settings/ldap/user', {
      operationId: 'lookUpLdapUser',
      summary: 'Look up the groups and the role of a user of the directory',
      query: LdapLookupQuery,
      response: LdapUser,
      permission: 'settings:read',
      sites: 'open',
      run: ({ query }) => ldap.lookUp(query.username),
    })
  }
