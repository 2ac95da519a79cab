import type { NotificationChannel } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { TagProjectsField } from '../../vms/TagProjectsField.tsx'
import { ItemDialog } from '../ItemDialog.tsx'
import { bodyOf, CHANNEL_TYPES, type Draft, draftOf, MIN_SEVERITIES } from './channel-form.ts'
import { DestinationFields } from './DestinationFields.tsx'

const TYPES = (Object.keys(CHANNEL_TYPES) as Draft['type'][]).map(value => ({
  value,
  label: CHANNEL_TYPES[value].label,
}))
const LEVELS = (['info', 'warning', 'critical'] as const).map(value => ({ value, label: MIN_SEVERITIES[value] }))

export function ChannelDialog({ channel, onClose }: { channel?: NotificationChannel; onClose: () => void }) {
  const form = useForm({
    resource: channel,
    read: byId('/notification-channels/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/notification-channels', { body: { ...bodyOf(draft, undefined), type: draft.type } }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/notification-channels/{id}', {
        params: { id: current.id },
        body: bodyOf(draft, current),
        ifMatch,
      }),
    refresh: [['notification-channels']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const { errors } = form
  const missing = draft.name.trim() === '' ? 'Enter a name first' : null
  return (
    <ItemDialog noun="notification channel" editedName={channel?.name} missing={missing} save={form} onClose={onClose}>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Name" error={errors.name}>
          <Input maxLength={80} {...form.text('name')} />
        </Field>
        <Field label="Type">
          <Select
            value={draft.type}
            options={TYPES}
            disabled={channel !== undefined}
            onChange={type => change({ type, url: '', secret: '' })}
          />
        </Field>
      </div>
      <DestinationFields draft={draft} channel={channel} errors={errors} change={change} />
      {draft.type === 'heartbeat' ? (
        <Field label="Interval" error={errors.intervalSeconds}>
          <Input type="number" min={10} suffix="s" {...form.text('intervalSeconds')} />
        </Field>
      ) : (
        <>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Severity">
              <Select options={LEVELS} {...form.field('minSeverity')} />
            </Field>
            <Field label="Tags" hint="Optional. Sends only alerts of VMs with any of these tags.">
              <TagInput value={draft.tags} onChange={tags => change({ tags: [...tags] })} />
            </Field>
            <TagProjectsField selection={draft} onChange={change} />
          </div>
          <Switch label="Notify when an alert is resolved" {...form.toggle('sendResolved')} />
        </>
      )}
      {channel && <Switch label="Enable this channel" {...form.toggle('enabled')} />}
      <details>
        <summary className="text-sm font-medium select-none">Advanced</summary>
        <div className="mt-3 flex flex-col gap-4">
          <Switch
            label="Use the HTTP proxy"
            hint="If one is configured under Settings → Downloads."
            {...form.toggle('useProxy')}
          />
          <Field label="CA certificate" hint="In PEM format, for a server with a private CA." error={errors.ca}>
            <TextArea mono {...form.text('ca')} />
          </Field>
          {draft.type === 'email' && (
            <Field
              label="EHLO name"
              hint="Only if the mail server requires a certain name in the greeting."
              error={errors['email.heloName']}
            >
              <Input {...form.text('heloName')} />
            </Field>
          )}
          {draft.type !== 'heartbeat' && (
            <Field
              label="Web UI address"
              hint="For links in messages. By default, the address of the sending host."
              error={errors.uiUrl}
            >
              <Input {...form.text('uiUrl')} />
            </Field>
          )}
        </div>
      </details>
    </ItemDialog>
  )
}
