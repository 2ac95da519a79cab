import { PLACEHOLDERS } from '../../../../../mgmt/src/monitoring/notifications/webhook.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { type Draft, type FieldsProps, UNCHANGED } from './channel-form.ts'

const FORMATS = [
  { value: 'standard', label: 'Standard JSON' },
  { value: 'json', label: 'Custom JSON' },
  { value: 'form', label: 'Custom form data' },
  { value: 'xml', label: 'Custom XML' },
  { value: 'text', label: 'Custom plain text' },
] as const

const EXAMPLES: Record<Draft['format'], string> = {
  standard: '',
  json: '{"title": "{{subject}}", "text": "{{text}}"}',
  form: 'title={{subject}}&text={{text}}',
  xml: '<alert title="{{subject}}">{{text}}</alert>',
  text: '{{subject}}\n{{text}}',
}

/** The body and the headers of a webhook, for a receiver that expects its own. */
export function WebhookFields({ draft, channel, errors, change }: FieldsProps) {
  const isEdited = draft.body !== EXAMPLES[draft.format]
  return (
    <>
      <Field label="Body format">
        <Select
          value={draft.format}
          options={FORMATS}
          onChange={format => change({ format, body: isEdited ? draft.body : EXAMPLES[format] })}
        />
      </Field>
      {draft.format !== 'standard' && (
        <Field
          label="Body template"
          hint={`Placeholders: ${PLACEHOLDERS.map(name => `{{${name}}}`).join(', ')}. Values are escaped for the format.`}
          error={errors['template.body']}
        >
          <TextArea mono value={draft.body} onChange={event => change({ body: event.target.value })} />
        </Field>
      )}
      <Switch label="Send custom headers" checked={draft.hasHeaders} onChange={hasHeaders => change({ hasHeaders })} />
      {draft.hasHeaders && (
        <Field
          label="Headers"
          hint={channel?.state.hasHeaders ? UNCHANGED : 'One on each line, such as Authorization: Bearer abc123'}
          error={errors.headers}
        >
          <TextArea mono value={draft.headers} onChange={event => change({ headers: event.target.value })} />
        </Field>
      )}
    </>
  )
}
