import { useState } from 'react'
import type { Prices } from '../../../../mgmt/api-types.ts'
import { api, type Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { useAmounts } from '../../components/useAmounts.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

const FIELDS = {
  cpu: { label: 'CPU', hint: 'Per hour, while its VM runs.', empty: '0' },
  memory: { label: 'Memory', hint: 'Per GiB and hour, while its VM runs.', empty: '0' },
  storage: { label: 'Storage', hint: 'Per GiB and month.', empty: '0' },
  snapshots: { label: 'Snapshot', hint: 'Per month.', empty: '0' },
  addresses: { label: 'Floating IP address', hint: 'Per month.', empty: '0' },
}

export function PricesDialog({ prices, onClose }: { prices: Tagged<Prices>; onClose: () => void }) {
  const [currency, setCurrency] = useState(prices.currency)
  const { values, reason, inputs } = useAmounts(FIELDS, prices)
  const body = { currency, ...Object.fromEntries(Object.entries(values).map(([item, price]) => [item, price ?? 0])) }
  const save = useAction({
    title: 'Save the prices',
    run: () => api('PUT', '/prices', { body, ifMatch: prices.etag }),
    done: 'Prices saved',
    refresh: [['usage']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      title="Edit prices"
      description="They apply to the whole current month and later ones. Past months keep their prices."
      action="Save"
      reason={reason}
      submit={save}
      onClose={onClose}
    >
      <Field label="Currency" hint="A code of three letters, such as EUR.">
        <Input value={currency} onChange={event => setCurrency(event.target.value)} />
      </Field>
      {inputs}
    </FormDialog>
  )
}
