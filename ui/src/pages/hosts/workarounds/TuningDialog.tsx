import { useState } from 'react'
import type { Host, InterfaceTuning, TunableInterface } from '../../../../../mgmt/api-types.ts'
import {
  showValue,
  TUNING_KEYS,
  TUNING_LABELS,
  type TuningKey,
} from '../../../../../mgmt/src/host/workarounds/tuning.rules.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { ConfirmWithin } from '../network/ConfirmWithin.tsx'

const CHOICES = [
  { value: '', label: 'Default' },
  { value: 'on', label: 'On' },
  { value: 'off', label: 'Off' },
]
const isRing = (key: TuningKey) => key === 'rxRing' || key === 'txRing'

type Props = { host: Host; tuning: Tagged<InterfaceTuning>; nic: TunableInterface; onClose(): void }

export function TuningDialog({ host, tuning, nic, onClose }: Props) {
  const { name } = nic
  const [seconds, setSeconds] = useState('120')
  const offered = TUNING_KEYS.filter(key => nic.current[key] !== undefined)
  const params = { id: host.id }
  const form = useForm({
    resource: tuning,
    read: () => getTagged('/hosts/{id}/interface-tuning', { params }),
    toDraft({ config }) {
      const saved = config.interfaces.find(each => each.name === name)
      return Object.fromEntries(offered.map(key => [key, saved?.[key] === undefined ? '' : showValue(saved[key])]))
    },
    save(draft, { current: { config, state }, ifMatch }) {
      const given = offered.filter(key => draft[key])
      const values = Object.fromEntries(given.map(key => [key, isRing(key) ? Number(draft[key]) : draft[key] === 'on']))
      const otherNames = state.interfaces.map(each => each.name).filter(other => other !== name)
      const others = config.interfaces.filter(each => otherNames.includes(each.name))
      const interfaces = given.length === 0 ? others : [...others, { name, ...values }]
      const body = { config: { interfaces }, confirmWithinSeconds: Number(seconds) }
      return api('PUT', '/hosts/{id}/interface-tuning', { params, body, ifMatch })
    },
    refresh: [['hosts']],
    onSuccess: onClose,
  })
  const textOf = (key: TuningKey) => form.draft[key] ?? ''
  const edit = (key: TuningKey, text: string) => form.change({ [key]: text.trim() })
  const isValid = offered.filter(isRing).every(key => /^([1-9]\d*)?$/.test(textOf(key)))
  return (
    <FormDialog
      title={`Edit ${name}`}
      action="Apply"
      reason={isValid ? null : 'Enter ring sizes as whole numbers'}
      submit={form}
      onClose={onClose}
    >
      <p className="text-ink-2">
        A change can take the link down for several seconds. With high availability, enter maintenance mode first.
      </p>
      <div className="grid grid-cols-2 gap-4">
        {offered.map(key => (
          <Field key={key} label={TUNING_LABELS[key]}>
            {isRing(key) ? (
              <Input
                inputMode="numeric"
                placeholder="Default"
                suffix={`of ${key === 'rxRing' ? nic.maxRxRing : nic.maxTxRing}`}
                value={textOf(key)}
                onChange={event => edit(key, event.target.value)}
              />
            ) : (
              <Select options={CHOICES} value={textOf(key)} onChange={text => edit(key, text)} />
            )}
          </Field>
        ))}
      </div>
      <ConfirmWithin value={seconds} onChange={setSeconds} />
    </FormDialog>
  )
}
