import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { CustomerPortSettings } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { readTagged } from '../../../api/query.ts'
import { FormError } from '../../../components/FormError.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

const portQuery = readTagged(['settings', 'one', 'customer-port'], '/settings/customer-port')

function PortForm({ current }: { current: Tagged<CustomerPortSettings> }) {
  const denied = useDenied('settings:write')
  const [enabled, setEnabled] = useState(current.enabled)
  const [port, setPort] = useState(String(current.port))
  const [sources, setSources] = useState(current.sources.join(', '))
  const body = { enabled, port: Number(port), sources: sources.split(/[\s,;]+/).filter(Boolean) }
  const save = useAction({
    title: 'Change the customer port',
    quiet: true,
    run: () => api('PUT', '/settings/customer-port', { body, ifMatch: current.etag }),
    done: 'Customer port saved',
    refresh: [portQuery.queryKey],
  })
  const reason = denied ?? (/^\s*\d+\s*$/.test(port) ? null : 'Enter the port as a number')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate()
  }
  return (
    <form onSubmit={submit} aria-label="Customer port" className="flex flex-col gap-4">
      <Checkbox
        label="Serve customers on a port of their own"
        hint="Only users and tokens that have nothing but grants in projects can use it. It has no setup, and no login for administrators."
        checked={enabled}
        onChange={setEnabled}
      />
      {enabled && (
        <>
          <Field label="Port" hint="Every host listens on it, with its own certificate.">
            <Input inputMode="numeric" value={port} onChange={event => setPort(event.target.value)} />
          </Field>
          <Field
            label="Allowed source networks"
            hint="Separated by commas. If it is empty, all networks are allowed. The management firewall does not apply to this port."
          >
            <Input placeholder="198.51.100.0/24" value={sources} onChange={event => setSources(event.target.value)} />
          </Field>
        </>
      )}
      <FormError error={save.error} />
      <div>
        <Button type="submit" busy={save.isPending} disabledReason={reason}>
          Save customer port
        </Button>
      </div>
    </form>
  )
}

export function CustomerPort() {
  return (
    <Card title="Customer port">
      <QueryState query={useQuery(portQuery)} what="the customer port">
        {current => <PortForm key={current.etag} current={current} />}
      </QueryState>
    </Card>
  )
}
