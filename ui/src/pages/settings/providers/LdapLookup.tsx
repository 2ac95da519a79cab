import { type FormEvent, useState } from 'react'
import { api } from '../../../api/client.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'

/** Shows what a login would result in, without the password of the user. */
export function LdapLookup() {
  const [username, setUsername] = useState('')
  const { data: user, ...lookUp } = useAction({
    title: 'Look up a user',
    quiet: true,
    run: () => api('GET', '/settings/ldap/user', { query: { username } }),
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    lookUp.mutate()
  }
  return (
    <Card title="Look up a user">
      <form onSubmit={submit} className="mb-2 flex items-end gap-2">
        <Field label="User name" className="flex-1">
          <Input required value={username} onChange={event => setUsername(event.target.value)} />
        </Field>
        <Button type="submit" busy={lookUp.isPending}>
          Look up
        </Button>
      </form>
      <FormError error={lookUp.error} />
      {user && (
        <PropertiesTable
          items={[
            { label: 'DN', value: user.dn },
            { label: 'Role', value: user.role ?? 'No access' },
            {
              label: 'Groups',
              value: user.groups.length > 0 ? user.groups.map(dn => <div key={dn}>{dn}</div>) : 'None',
            },
          ]}
        />
      )}
    </Card>
  )
}
