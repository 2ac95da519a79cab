import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { ProxySettings, ProxyUpdate } from '../../../../mgmt/api-types.ts'
import { exceptionsIn } from '../../../../mgmt/src/proxy/proxy.rules.ts'
import { useDenied } from '../../api/can.ts'
import { api, type Tagged } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { readTagged } from '../../api/query.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../components/FormError.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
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
  const [fields, setFields] = useState(() => fieldsOf(current))
  const save = useAction({
    title: 'Change the proxy',
    run: () => api('PUT', '/settings/proxy', { body: updateOf(fields), ifMatch: current.etag }),
    done: 'Proxy settings saved',
    refresh: [proxyQuery.queryKey],
    quiet: true,
  })
  const errors = fieldErrors(save.error)
  const bind = (name: keyof Fields) => ({
    value: fields[name],
    onChange: (event: { target: { value: string } }) => setFields({ ...fields, [name]: event.target.value }),
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (denied === null) save.mutate()
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      <Field
        label="Proxy URL"
        error={errors.url}
        hint="All hosts use it for images, OVAs, updates and notifications. Leave empty to connect directly."
      >
        <Input placeholder="http://proxy.example.org:3128" spellCheck={false} {...bind('url')} />
      </Field>
      {fields.url.trim() !== '' && (
        <>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="User name" error={errors.user} hint="If the proxy requires one.">
              <Input autoComplete="off" {...bind('user')} />
            </Field>
            <Field
              label="Password"
              error={errors.password}
              hint={current.hasPassword ? 'Leave empty to keep the current one.' : undefined}
            >
              <Input type="password" autoComplete="new-password" {...bind('password')} />
            </Field>
          </div>
          <Field
            label="Exceptions"
            error={errors.exceptions}
            hint="Hosts that bypass the proxy: domains (including subdomains), addresses and subnets, separated by commas."
          >
            <Input placeholder="example.org, 192.0.2.0/24" spellCheck={false} {...bind('exceptions')} />
          </Field>
          <Field label="CA certificate (PEM)" error={errors.ca} hint="Only for a proxy that inspects HTTPS.">
            <TextArea mono rows={3} spellCheck={false} {...bind('ca')} />
          </Field>
        </>
      )}
      {Object.keys(errors).length === 0 && <FormError error={save.error} />}
      <div className="flex flex-wrap gap-2">
        <Button type="submit" variant="primary" busy={save.isPending} disabledReason={denied}>
          Save
        </Button>
        <CopyAs reason={denied} />
      </div>
    </form>
  )
}

/** The HTTP proxy through which hosts download. */
export function ProxyCard() {
  const query = useQuery(proxyQuery)
  return (
    <Card title="HTTP proxy">
      <QueryState query={query} what="the proxy settings">
        {current => <ProxyForm key={current.etag} current={current} />}
      </QueryState>
    </Card>
  )
}
