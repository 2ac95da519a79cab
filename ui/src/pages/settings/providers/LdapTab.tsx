import { useQuery } from '@tanstack/react-query'
import type { LdapSettings } from '../../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../../api/client.ts'
import { ldapSettings } from '../../../api/user-queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { LdapLookup } from './LdapLookup.tsx'
import { ProviderCard, type ProviderForm } from './ProviderCard.tsx'

const TYPES = [
  { value: 'active-directory', label: 'Active Directory' },
  { value: 'ldap', label: 'OpenLDAP or other' },
] as const

const fieldsOf = ({ hasBindPassword: _, ca, servers, ...rest }: LdapSettings) => ({
  ...rest,
  userFilter: rest.userFilter ?? '',
  loginAttribute: rest.loginAttribute ?? '',
  servers: servers.join(', '),
  ca: ca ?? '',
  bindPassword: '',
})
type Fields = ReturnType<typeof fieldsOf>

const put = ({ servers, ca, bindPassword, ...rest }: Fields, ifMatch: string) =>
  api('PUT', '/settings/ldap', {
    body: {
      ...rest,
      servers: servers.split(/[\s,;]+/).filter(Boolean),
      ca: ca.trim() === '' ? null : ca,
      bindPassword: bindPassword || null,
    },
    ifMatch,
  })

function LdapFields({ fields, change, errors, settings }: ProviderForm<Fields> & { settings: LdapSettings }) {
  return (
    <>
      <Field label="Type">
        <Select options={TYPES} value={fields.type} onChange={type => change({ type })} />
      </Field>
      <Field
        label="Servers"
        error={Object.entries(errors).find(([field]) => field.startsWith('servers'))?.[1]}
        required
        hint="Up to four, separated by commas. A name uses LDAPS; ldap:// uses StartTLS."
      >
        <Input
          placeholder="dc1.example.com, dc2.example.com"
          value={fields.servers}
          onChange={event => change({ servers: event.target.value })}
        />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Base DN" error={errors.baseDn} required hint="Users are searched below it.">
          <Input
            placeholder="dc=example,dc=com"
            value={fields.baseDn}
            onChange={event => change({ baseDn: event.target.value })}
          />
        </Field>
        <Field label="Group base DN" error={errors.groupBaseDn} hint="Leave empty to use the base DN.">
          <Input value={fields.groupBaseDn} onChange={event => change({ groupBaseDn: event.target.value })} />
        </Field>
        <Field label="User filter" error={errors.userFilter} hint="Optional. Only users who match it can log in.">
          <Input
            placeholder="(objectClass=person)"
            value={fields.userFilter}
            onChange={event => change({ userFilter: event.target.value })}
          />
        </Field>
        <Field label="Login attribute" error={errors.loginAttribute} hint="Optional. Holds the name that users enter.">
          <Input
            placeholder={fields.type === 'ldap' ? 'uid' : 'sAMAccountName'}
            value={fields.loginAttribute}
            onChange={event => change({ loginAttribute: event.target.value })}
          />
        </Field>
        <Field label="Bind DN" error={errors.bindDn} hint="An account that can read users and groups.">
          <Input autoComplete="off" value={fields.bindDn} onChange={event => change({ bindDn: event.target.value })} />
        </Field>
        <Field
          label="Bind password"
          error={errors.bindPassword}
          hint={settings.hasBindPassword ? 'Stored. Leave empty to keep it.' : undefined}
        >
          <Input
            type="password"
            autoComplete="new-password"
            value={fields.bindPassword}
            onChange={event => change({ bindPassword: event.target.value })}
          />
        </Field>
      </div>
      <Field
        label="CA certificate of the servers (PEM)"
        error={errors.ca}
        hint="For a private CA. Leave empty for public CAs."
      >
        <TextArea
          mono
          rows={3}
          spellCheck={false}
          value={fields.ca}
          onChange={event => change({ ca: event.target.value })}
        />
      </Field>
    </>
  )
}

/** Lets users log in with their password in Active Directory or another LDAP directory. */
export function LdapTab() {
  const query = useQuery(ldapSettings())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <QueryState query={query} what="the LDAP settings">
        {settings => (
          <ProviderCard
            title="LDAP directory"
            noun="LDAP"
            path="ldap"
            stored={settings}
            read={() => getTagged('/settings/ldap')}
            fieldsOf={fieldsOf}
            put={put}
          >
            {form => <LdapFields {...form} settings={settings} />}
          </ProviderCard>
        )}
      </QueryState>
      {query.data?.enabled && <LdapLookup />}
    </div>
  )
}
