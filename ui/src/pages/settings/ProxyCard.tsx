import { useQuery } from '@tanstack/react-query'
import type { ProxySettings, ProxyUpdate } from '../../../../mgmt/api-types.ts'
import { exceptionsIn } from '../../../../mgmt/src/proxy/proxy.rules.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { readTagged } from '../../api/query.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'

const proxyQuery = readTagged(['settings', 'one', 'proxy'], '/settings/proxy')

const fieldsOf = ({ url, user, exceptions, ca }: ProxySettings) => ({
  url: url ?? '',
  user,
  password: '',
  exceptions: exceptions.join(', '),
  ca: ca ?? '',
})
type Fields = ReturnType<typeof fieldsOf>

const updateOf = ({ url, user, password, exceptions, ca }: Fields): ProxyUpdate => ({
  url: url.trim() === '' ? null : url,
  user,
  ...(password !== '' && { password }),
  exceptions: exceptionsIn(exceptions),
  ca: ca.trim() === '' ? null : ca,
})

function ProxyForm({ current }: { current: Tagged<ProxySettings> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/proxy'),
    toDraft: fieldsOf,
    save: (fields, { ifMatch }) => api('PUT', '/settings/proxy', { body: updateOf(fields), ifMatch }),
    done: 'Proxy settings saved',
    refresh: [proxyQuery.queryKey],
  })
  const { errors } = form
  return (
    <CardForm submit={form} primary reason={denied} hidesError={Object.keys(errors).length > 0}>
      <Field
        label="Proxy URL"
        error={errors.url}
        hint="All hosts use it for images, OVAs, updates and notifications. Leave empty to connect directly."
      >
        <Input placeholder="http://proxy.example.org:3128" spellCheck={false} {...form.text('url')} />
      </Field>
      {form.draft.url.trim() !== '' && (
        <>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="User name" error={errors.user} hint="If the proxy requires one.">
              <Input autoComplete="off" {...form.text('user')} />
            </Field>
            <Field
              label="Password"
              error={errors.password}
              hint={current.hasPassword ? 'Leave empty to keep the current one.' : undefined}
            >
              <Input type="password" autoComplete="new-password" {...form.text('password')} />
            </Field>
          </div>
          <Field
            label="Exceptions"
            error={errors.exceptions}
            hint="Hosts that bypass the proxy: domains (including subdomains), addresses and subnets, separated by commas."
          >
            <Input placeholder="example.org, 192.0.2.0/24" spellCheck={false} {...form.text('exceptions')} />
          </Field>
          <Field label="CA certificate (PEM)" error={errors.ca} hint="Only for a proxy that inspects HTTPS.">
            <TextArea mono rows={3} spellCheck={false} {...form.text('ca')} />
          </Field>
        </>
      )}
    </CardForm>
  )
}

/** The HTTP proxy through which hosts download. */
export function ProxyCard() {
  const query = useQuery(proxyQuery)
  return (
    <Card title="HTTP proxy">
      <QueryState query={query} what="the proxy settings">
        {current => <ProxyForm current={current} />}
      </QueryState>
    </Card>
  )
}
