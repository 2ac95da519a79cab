import { useState } from 'react'
import type { NotificationChannel } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { ItemDialog } from '../ItemDialog.tsx'
import { bodyOf, CHANNEL_TYPES, type Draft, draftOf, MIN_SEVERITIES } from './channel-form.ts'
import { DestinationFields } from './DestinationFields.tsx'

const TYPES = (Object.keys(CHANNEL_TYPES) as Draft['type'][]).map(value => ({
  value,
  label: CHANNEL_TYPES[value].label,
}))
const LEVELS = (['info', 'warning', 'critical'] as const).map(value => ({ value, label: MIN_SEVERITIES[value] }))

export function ChannelDialog({ channel, onClose }: { channel?: NotificationChannel; onClose: () => void }) {
  const [draft, setDraft] = useState(draftOf(channel))
  const change = (part: Partial<Draft>) => setDraft(before => ({ ...before, ...part }))
  const edit = useGuardedEdit('notification-channels', channel)
  const body = bodyOf(draft, channel)
  const save = useAction({
    title: 'Save the channel',
    quiet: true,
    run: () =>
      channel === undefined
        ? api('POST', '/notification-channels', { body: { ...body, type: draft.type } })
        : edit(body, ifMatch =>
            api('PATCH', '/notification-channels/{id}', {
              params: { id: channel.id },
              body,
              ifMatch,
            }),
          ),
    refresh: [['notification-channels']],
    onSuccess: onClose,
  })
  const errors = fieldErrors(save.error)
  const missing = draft.name.trim() === '' ? 'Enter a name first' : null
  return (
    <ItemDialog noun="notification channel" editedName={channel?.name} missing={missing} save={save} onClose={onClose}>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Name" error={errors.name}>
          <Input value={draft.name} maxLength={80} onChange={event => change({ name: event.target.value })} />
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
          <Input
            type="number"
            min={10}
            suffix="s"
            value={draft.intervalSeconds}
            onChange={event => change({ intervalSeconds: event.target.value })}
          />
        </Field>
      ) : (
        <>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Severity">
              <Select value={draft.minSeverity} options={LEVELS} onChange={minSeverity => change({ minSeverity })} />
            </Field>
            <Field label="Tags" hint="Optional. Sends only alerts of VMs with any of these tags.">
              <TagInput value={draft.tags} onChange={tags => change({ tags: [...tags] })} />
            </Field>
          </div>
          <Switch
            label="Notify when an alert is resolved"
            checked={draft.sendResolved}
            onChange={sendResolved => change({ sendResolved })}
          />
        </>
      )}
      {channel && (
        <Switch label="Enable this channel" checked={draft.enabled} onChange={enabled => change({ enabled })} />
      )}
      <details>
        <summary className="text-sm font-medium select-none">Advanced</summary>
        <div className="mt-3 flex flex-col gap-4">
          <Switch
            label="Use the HTTP proxy"
            hint="If one is configured under Settings → Downloads."
            checked={draft.useProxy}
            onChange={useProxy => change({ useProxy })}
          />
          <Field label="CA certificate" hint="In PEM format, for a server with a private CA." error={errors.ca}>
            <TextArea mono value={draft.ca} onChange={event => change({ ca: event.target.value })} />
          </Field>
          {draft.type === 'email' && (
            <Field
              label="EHLO name"
              hint="Only if the mail server requires a certain name in the greeting."
              error={errors['email.heloName']}
            >
              <Input value={draft.heloName} onChange={event => change({ heloName: event.target.value })} />
            </Field>
          )}
          {draft.type !== 'heartbeat' && (
            <Field
              label="Web UI address"
              hint="For links in messages. By default, the address of the sending host."
              error={errors.uiUrl}
            >
              <Input value={draft.uiUrl} onChange={event => change({ uiUrl: event.target.value })} />
            </Field>
          )}
        </div>
      </details>
    </ItemDialog>
  )
}
