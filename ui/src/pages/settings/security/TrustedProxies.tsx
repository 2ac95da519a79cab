import type { SecuritySettings } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { securitySettings } from '../../../api/user-queries.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

export function TrustedProxies({ current }: { current: Tagged<SecuritySettings> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/security'),
    toDraft: ({ trustedProxies }) => ({ trustedProxies: trustedProxies.join(', ') }),
    save: ({ trustedProxies }, { current, ifMatch }) =>
      api('PUT', '/settings/security', {
        body: { ...current, trustedProxies: trustedProxies.split(/[\s,;]+/).filter(Boolean) },
        ifMatch,
      }),
    done: 'Trusted proxies saved',
    refresh: [securitySettings().queryKey],
  })
  return (
    <Card title="Reverse proxies">
      <CardForm submit={form} reason={denied}>
        <Field
          label="Trusted proxies"
          hint="Addresses or networks, separated by commas. Their X-Forwarded-For header names the client in the audit log, and when logins are throttled."
        >
          <Input placeholder="192.0.2.5, 2001:db8:1::/64" {...form.text('trustedProxies')} />
        </Field>
      </CardForm>
    </Card>
  )
}
