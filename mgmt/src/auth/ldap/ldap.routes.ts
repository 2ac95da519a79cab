import type { Routes } from '../../core/api/http.ts'
import { settingsRoutes } from '../settings.routes.ts'
import { LdapLookupQuery, LdapSettings, LdapUpdate, LdapUser } from './ldap.schema.ts'
import type { LdapService } from './ldap.service.ts'

export const ldapRoutes =
  (ldap: LdapService): Routes =>
  api => {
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

    api.get(
      '/settings/ldap/user',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'lookUpLdapUser',
          summary: 'Look up the groups and the role of a user of the directory',
          tags: ['settings'],
          querystring: LdapLookupQuery,
          response: { 200: LdapUser },
        },
      },
      ({ query }) => ldap.lookUp(query.username),
    )
  }
