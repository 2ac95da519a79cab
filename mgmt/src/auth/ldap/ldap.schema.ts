import { z } from 'zod'
import { Role } from '../auth.schema.ts'
import { GroupRoles } from '../external.rules.ts'

const Server = z
  .string()
  .trim()
  .max(300)
  .regex(
    /^(ldaps?:\/\/)?([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?\/?$/i,
    'enter a name such as dc1.example.com or ldaps://dc1.example.com',
  )
  .refine(text => URL.canParse(text.includes('://') ? text : `ldap://${text}`), 'has an invalid address or port')

const Dn = z.string().trim().max(1024)

const common = {
  enabled: z.boolean(),
  type: z
    .enum(['active-directory', 'ldap'])
    .meta({ description: 'Users are found by sAMAccountName and userPrincipalName, or by uid' }),
  servers: z.array(Server).max(4).meta({ description: 'Tried in this order. `ldap://` uses StartTLS.' }),
  ca: z
    .string()
    .max(64 * 1024)
    .nullable()
    .default(null)
    .meta({ description: 'CA certificates (PEM) for the servers; null: public CAs' }),
  bindDn: Dn.default('').meta({ description: 'Account that searches the directory; empty for anonymous searches' }),
  baseDn: Dn.meta({ description: 'Users are searched below it' }),
  groupBaseDn: Dn.default('').meta({ description: 'Groups are searched below it; empty: below `baseDn`' }),
  userFilter: z.string().trim().max(1024).optional().meta({
    description: 'LDAP filter that users must also match, such as (objectClass=inetOrgPerson)',
  }),
  loginAttribute: z
    .string()
    .trim()
    .max(64)
    .regex(/^([A-Za-z][A-Za-z\d-]*)?$/, 'enter the name of one attribute, such as mail')
    .optional()
    .meta({ description: 'Attribute that holds the name with which users log in, in place of those of `type`' }),
  ...GroupRoles.shape,
}

/** The settings as returned, without the password. */
export const LdapSettings = z.strictObject({ ...common, hasBindPassword: z.boolean() })
export type LdapSettings = z.infer<typeof LdapSettings>

export const LdapUpdate = z
  .strictObject({
    ...common,
    bindPassword: z.string().max(1024).nullable().default(null).meta({
      description:
        'Never returned; null keeps the stored one unless a server is added, or the CA or the account changes',
      writeOnly: true,
    }),
  })
  .refine(({ enabled, servers }) => !enabled || servers.length > 0, { path: ['servers'], error: 'enter a server' })
  .refine(({ enabled, baseDn }) => !enabled || baseDn.includes('='), {
    path: ['baseDn'],
    error: 'enter a DN such as dc=example,dc=com',
  })
export type LdapUpdate = z.infer<typeof LdapUpdate>

export const LdapRecord = z.strictObject({ format: z.literal(1), ...common, bindPassword: z.string().nullable() })
export type LdapConfig = Omit<z.infer<typeof LdapRecord>, 'format'>

export const NO_LDAP: LdapConfig = {
  enabled: false,
  type: 'active-directory',
  servers: [],
  ca: null,
  bindDn: '',
  bindPassword: null,
  baseDn: '',
  groupBaseDn: '',
  groups: [],
  otherwise: null,
}

export const LdapLookupQuery = z.strictObject({ username: z.string().trim().min(1).max(256) })

export const LdapUser = z.strictObject({
  dn: z.string(),
  fullName: z.string(),
  groups: z.array(z.string()).meta({ description: 'DNs, nested groups included' }),
  role: Role.nullable().meta({ description: 'Null: the user cannot log in' }),
})
export type LdapUser = z.infer<typeof LdapUser>
