import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, HostUps } from '../../../../../mgmt/api-types.ts'
import { parseUpsAddress } from '../../../../../mgmt/src/host/ups/address.rules.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { wholeNumber } from '../../vms/create/draft.ts'

const devicesIn = (text: string) => text.split(/[\s,;]+/).filter(Boolean)

export function UpsDialog({ host, current, onClose }: { host: Host; current: Tagged<HostUps>; onClose: () => void }) {
  const { config } = current
  const others = (useQuery(queries.hosts()).data ?? []).filter(({ id }) => id !== host.id)
  const [isForAll, setForAll] = useState(false)
  const form = useForm({
    resource: current,
    read: () => getTagged('/hosts/{id}/ups', { params: { id: host.id } }),
    toDraft: ({ config }) => ({
      devices: config.devices.join(', '),
      user: config.user,
      password: '',
      minutes: String(config.batteryMinutes),
      percent: String(config.batteryPercent),
    }),
    async save({ devices, user, password, minutes, percent }, { ifMatch }) {
      const [batteryMinutes = 0, batteryPercent = 0] = [wholeNumber(minutes), wholeNumber(percent)]
      const body = { devices: devicesIn(devices), user, batteryMinutes, batteryPercent, ...(password && { password }) }
      await api('PUT', '/hosts/{id}/ups', { params: { id: host.id }, body, ifMatch })
      for (const { id } of isForAll ? others : [])
        await api('PUT', '/hosts/{id}/ups', { params: { id }, body, ifMatch: '*' })
    },
    done: 'UPS settings saved',
    refresh: [['hosts']],
    onSuccess: onClose,
  })
  const { draft } = form
  const [batteryMinutes = -1, batteryPercent = -1] = [draft.minutes, draft.percent].map(text => wholeNumber(text))
  const [problem] = devicesIn(draft.devices)
    .map(parseUpsAddress)
    .flatMap(parsed => ('problem' in parsed ? parsed.problem : []))
  const errors = {
    devices: problem?.replace(/^./, letter => letter.toUpperCase()),
    minutes: batteryMinutes >= 0 && batteryMinutes <= 1440 ? undefined : 'Use whole minutes, from 0 to 1440',
    percent: batteryPercent >= 0 && batteryPercent <= 95 ? undefined : 'Use a whole number, from 0 to 95',
  }
  const title = `Configure the UPS of ${host.name}`
  return (
    <FormDialog
      title={title}
      action="Save"
      reason={Object.values(errors).find(Boolean)}
      submit={form}
      onClose={onClose}
    >
      <Field
        label="UPS address"
        error={errors.devices}
        hint="Its name and its NUT server. With redundant power supplies, list each UPS. Leave it empty for none."
      >
        <Input placeholder="ups@192.0.2.10" {...form.text('devices')} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="NUT user" hint="Optional. The server waits for hosts that are logged in.">
          <Input autoComplete="off" {...form.text('user')} />
        </Field>
        <Field label="Password">
          <Input
            type="password"
            autoComplete="new-password"
            placeholder={config.user && 'Unchanged'}
            {...form.text('password')}
          />
        </Field>
        <Field label="Time on battery" error={errors.minutes} hint="VMs shut down after this time.">
          <Input inputMode="numeric" suffix="min" {...form.text('minutes')} />
        </Field>
        <Field
          label="Minimum charge"
          error={errors.percent}
          hint="VMs shut down below it, and wait for it before they start again."
        >
          <Input inputMode="numeric" suffix="%" {...form.text('percent')} />
        </Field>
      </div>
      {others.length > 0 && (
        <Checkbox
          label="Apply to all hosts"
          hint="Replaces the UPS settings of the other hosts."
          checked={isForAll}
          onChange={setForAll}
        />
      )}
    </FormDialog>
  )
}
