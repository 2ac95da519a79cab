import { useQuery } from '@tanstack/react-query'
import type { TwoFactorSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { twoFactorSettings, twoFactorStatus } from '../../api/user-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'

type RequiredFor = TwoFactorSettings['requiredFor']

const OPTIONS = [
  { value: 'none', label: 'No one' },
  { value: 'administrators', label: 'Administrators' },
  { value: 'everyone', label: 'Everyone' },
] as const

export function TwoFactorPolicy() {
  const query = useQuery(twoFactorSettings())
  const denied = useDenied('settings:write')
  const save = useAction({
    title: 'Change who needs a second factor',
    run: (requiredFor: RequiredFor) => api('PUT', '/settings/two-factor', { body: { requiredFor }, ifMatch: '*' }),
    done: 'Saved',
    refresh: [twoFactorSettings().queryKey, twoFactorStatus().queryKey],
  })
  const change = async (requiredFor: RequiredFor) => {
    const title = `Require a second factor for ${requiredFor}?`
    const message =
      'Those who have none must add one before they can continue. Scripts that log in with their passwords stop working; API tokens are not affected.'
    if (requiredFor === 'none' || (await confirm({ title, message, action: 'Require' }))) save.mutate(requiredFor)
  }
  return (
    <QueryState query={query} what="the two-factor settings">
      {({ requiredFor }) => (
        <Card title="Two-factor authentication">
          <Field
            label="Required for"
            hint="Applies to local and LDAP users. Only Everyone includes the administrators of projects. For single sign-on, require it at the provider."
          >
            <Select
              className="max-w-60"
              options={OPTIONS}
              value={requiredFor}
              disabled={denied !== null}
              onChange={value => void change(value)}
            />
          </Field>
        </Card>
      )}
    </QueryState>
  )
}
