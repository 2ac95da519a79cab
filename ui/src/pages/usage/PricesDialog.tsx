import type { Prices } from '../../../../mgmt/api-types.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { AmountFields, amountsOf, amountTexts, whyNotAmounts } from '../../forms/amounts.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

const FIELDS = {
  cpu: { label: 'CPU', hint: 'Per hour, while its VM runs.', empty: '0' },
  memory: { label: 'Memory', hint: 'Per GiB and hour, while its VM runs.', empty: '0' },
  storage: { label: 'Storage', hint: 'Per GiB and month.', empty: '0' },
  snapshots: { label: 'Snapshot', hint: 'Per month.', empty: '0' },
  addresses: { label: 'Floating IP address', hint: 'Per month.', empty: '0' },
}

const draftOf = (prices: Prices) => ({ currency: prices.currency, ...amountTexts(FIELDS, prices) })

const bodyOf = ({ currency, ...texts }: ReturnType<typeof draftOf>) => ({
  currency,
  ...Object.fromEntries(Object.entries(amountsOf(FIELDS, texts)).map(([item, price]) => [item, price ?? 0])),
})

export function PricesDialog({ prices, onClose }: { prices: Tagged<Prices>; onClose: () => void }) {
  const form = useForm({
    resource: prices,
    read: () => getTagged('/prices'),
    toDraft: draftOf,
    save: (draft, { ifMatch }) => api('PUT', '/prices', { body: bodyOf(draft), ifMatch }),
    done: 'Prices saved',
    refresh: [['usage']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title="Edit prices"
      description="They apply to the whole current month and later ones. Past months keep their prices."
      action="Save"
      reason={whyNotAmounts(FIELDS, form.draft)}
      submit={form}
      onClose={onClose}
    >
      <Field label="Currency" hint="A code of three letters, such as EUR.">
        <Input {...form.text('currency')} />
      </Field>
      <AmountFields fields={FIELDS} value={form.draft} onChange={form.change} />
    </FormDialog>
  )
}
