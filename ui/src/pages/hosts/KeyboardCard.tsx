import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { Host, HostKeyboard } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../components/FormError.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'

function Form({ host, current }: { host: Host; current: Tagged<HostKeyboard> }) {
  const denied = useDenied('settings:write')
  const [layout, setLayout] = useState(current.config.layout)
  // ETag of the displayed values, so that changes by others are not overwritten.
  const [etag, setEtag] = useState(current.etag)
  const save = useAction({
    title: 'Change the keyboard layout',
    quiet: true,
    run: async () => {
      await api('PUT', '/hosts/{id}/keyboard', { params: { id: host.id }, body: { layout }, ifMatch: etag })
      return await getTagged('/hosts/{id}/keyboard', { params: { id: host.id } })
    },
    done: 'Keyboard layout saved',
    refresh: [['hosts']],
    onSuccess: fresh => setEtag(fresh.etag),
  })
  const reason = denied ?? (layout === current.config.layout ? 'No changes to save' : null)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate()
  }
  return (
    <form onSubmit={submit} className="flex max-w-xl flex-col gap-4 py-1">
      <Field
        label="Keyboard layout"
        hint="For the keyboard attached to the host: used in the console menu, and to type the passphrase or recovery key of an encrypted host. A passphrase set there keeps the characters of the layout it was typed with."
      >
        <Combobox
          items={current.layouts.map(({ id, name }) => ({ value: id, label: name }))}
          value={layout}
          onChange={chosen => setLayout(chosen ?? layout)}
        />
      </Field>
      <FormError error={save.error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" busy={save.isPending} disabledReason={reason}>
          Save
        </Button>
        <CopyAs reason={reason} />
      </div>
    </form>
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
