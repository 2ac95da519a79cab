import { useQuery } from '@tanstack/react-query'
import type { CustomerPortSettings } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { readTagged } from '../../../api/query.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

const portQuery = readTagged(['settings', 'one', 'customer-port'], '/settings/customer-port')

function PortForm({ current }: { current: Tagged<CustomerPortSettings> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/customer-port'),
    toDraft: ({ enabled, port, sources }) => ({ enabled, port: String(port), sources: sources.join(', ') }),
    save: ({ enabled, port, sources }, { ifMatch }) =>
      api('PUT', '/settings/customer-port', {
        body: { enabled, port: Number(port), sources: sources.split(/[\s,;]+/).filter(Boolean) },
        ifMatch,
      }),
    done: 'Customer port saved',
    refresh: [portQuery.queryKey],
  })
  const { enabled, port } = form.draft
  const reason = denied ?? (/^\s*\d+\s*$/.test(port) ? null : 'Enter the port as a number')
  return (
    <CardForm submit={form} label="Customer port" action="Save customer port" reason={reason}>
      <Checkbox
        label="Serve customers on a port of their own"
        hint="Only users and tokens that have nothing but grants in projects can use it. It has no setup, and no login for administrators."
        {...form.toggle('enabled')}
      />
      {enabled && (
        <>
          <Field label="Port" hint="Every host listens on it, with its own certificate.">
            <Input inputMode="numeric" {...form.text('port')} />
          </Field>
          <Field
            label="Allowed source networks"
            hint="Separated by commas. If it is empty, all networks are allowed. The management firewall does not apply to this port."
          >
            <Input placeholder="198.51.100.0/24" {...form.text('sources')} />
          </Field>
        </>
      )}
    </CardForm>
  )
}

export function CustomerPort() {
  return (
    <Card title="Customer port">
      <QueryState query={useQuery(portQuery)} what="the customer port">
        {current => <PortForm current={current} />}
      </QueryState>
    </Card>
  )
}
