import { type FormEvent, useState } from 'react'
import type { SecuritySettings } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { securitySettings } from '../../../api/user-queries.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

export function TrustedProxies({ current: { etag, ...settings } }: { current: Tagged<SecuritySettings> }) {
  const denied = useDenied('settings:write')
  const [text, setText] = useState(settings.trustedProxies.join(', '))
  const trustedProxies = text.split(/[\s,;]+/).filter(Boolean)
  const save = useAction({
    title: 'Change the trusted proxies',
    quiet: true,
    run: () => api('PUT', '/settings/security', { body: { ...settings, trustedProxies }, ifMatch: etag }),
    done: 'Trusted proxies saved',
    refresh: [securitySettings().queryKey],
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (denied === null) save.mutate()
  }
  return (
    <Card title="Reverse proxies">
      <form onSubmit={submit} className="flex flex-col gap-4">
        <Field
          label="Trusted proxies"
          hint="Addresses or networks, separated by commas. Their X-Forwarded-For header names the client in the audit log, and when logins are throttled."
        >
          <Input
            placeholder="192.0.2.5, 2001:db8:1::/64"
            value={text}
            onChange={event => setText(event.target.value)}
          />
        </Field>
        <FormError error={save.error} />
        <div>
          <Button type="submit" busy={save.isPending} disabledReason={denied}>
            Save
          </Button>
        </div>
      </form>
    </Card>
  )
}
