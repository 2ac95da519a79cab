import { useQuery } from '@tanstack/react-query'
import type { Host, HostKeyboard } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'

function Form({ host, current }: { host: Host; current: Tagged<HostKeyboard> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/hosts/{id}/keyboard', { params: { id: host.id } }),
    toDraft: ({ config }) => ({ layout: config.layout }),
    save: (body, { ifMatch }) => api('PUT', '/hosts/{id}/keyboard', { params: { id: host.id }, body, ifMatch }),
    done: 'Keyboard layout saved',
    refresh: [['hosts']],
  })
  const { layout } = form.draft
  return (
    <CardForm submit={form} reason={denied ?? form.unchanged} className="max-w-xl">
      <Field
        label="Keyboard layout"
        hint="For the keyboard attached to the host: used in the console menu, and to type the passphrase or recovery key of an encrypted host. A passphrase set there keeps the characters of the layout it was typed with."
      >
        <Combobox
          items={current.layouts.map(({ id, name }) => ({ value: id, label: name }))}
          value={layout}
          onChange={chosen => form.change({ layout: chosen ?? layout })}
        />
      </Field>
    </CardForm>
  )
}

/** The layout of the host's own keyboard. */
export function KeyboardCard({ host }: { host: Host }) {
  const query = useQuery(queries.keyboard(host.id))
  return (
    <Card title="Console">
      <QueryState query={query} what="the keyboard layout">
        {current => <Form host={host} current={current} />}
      </QueryState>
    </Card>
  )
}
