import { useQuery } from '@tanstack/react-query'
import { Fragment, useState } from 'react'
import type { BackupTarget, RestorableSetting, RestoreChoice, RestoreSecret } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { read } from '../../api/query.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink } from '../../components/Link.tsx'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { Section } from './FormDialog.tsx'

/** What exists changes from one visit to the next. */
const NOT_KEPT = { gcTime: 0 }

export function RestoreSettings({ target: { id, name }, onClose }: { target: BackupTarget; onClose: () => void }) {
  const [wantedId, setWantedId] = useState<string>()
  const [selection, setSelection] = useState<Readonly<Record<string, boolean>>>({})
  const [typed, setTyped] = useState<Readonly<Record<string, Partial<Record<RestoreSecret['field'], string>>>>>({})
  const [options, setOptions] = useState<Readonly<Record<string, string>>>({})
  const reports = useQuery({
    ...read(['settings-reports', id], '/backup-targets/{id}/settings', { params: { id } }),
    ...NOT_KEPT,
  })
  const hosts = reports.data?.hosts ?? []
  const params = { id, reportId: wantedId ?? hosts[0]?.id ?? '' }
  const preview = useQuery({
    ...read(['settings-reports', params], '/backup-targets/{id}/settings/{reportId}/preview', { params }),
    ...NOT_KEPT,
    enabled: params.reportId !== '',
  })
  const all = preview.data ? [...preview.data.infrastructure, ...preview.data.items] : []
  const absent = all.filter(each => each.status !== 'present')
  const missing = all.filter(each => each.status === 'missing')
  const isChosen = (each: RestorableSetting) => each.status === 'missing' && (selection[each.id] ?? each.preselected)
  const chosen = missing.filter(isChosen)
  const items = chosen.map(each => each.id)
  const secrets = chosen.filter(each => each.secrets.length > 0).map(each => ({ item: each.id, ...typed[each.id] }))
  const incomplete = chosen.find(each => each.secrets.some(({ field }) => !typed[each.id]?.[field]))
  const optionOf = (item: RestorableSetting, choice: RestoreChoice) =>
    options[`${item.id} ${choice.name}`] ?? choice.default ?? ''
  const choices = chosen.flatMap(item =>
    item.choices.map(choice => ({ item: item.id, name: choice.name, value: optionOf(item, choice) })),
  )
  const undecided = chosen.find(item => item.choices.some(choice => optionOf(item, choice) === ''))
  const reason =
    (items.length === 0 && 'Nothing is selected') ||
    (undecided && `Complete the choices for ${undecided.name}, or deselect it`) ||
    (incomplete && `Enter the credentials of ${incomplete.name}, or deselect it`)
  const restore = useAction({
    title: 'Restore settings',
    quiet: true,
    run: () =>
      api('POST', '/backup-targets/{id}/settings/{reportId}/actions/restore', {
        params,
        body: { items, secrets, choices },
      }),
    done: 'Restoring settings',
    refresh: [['tasks']],
    onSuccess: onClose,
  })
  const failed = [reports, preview].find(({ isError }) => isError)

  return (
    <FormDialog
      title={`Restore settings from ${name}`}
      description="Creates the selected settings, and those that they refer to. Nothing that exists is changed, and no disk is erased."
      action="Restore"
      reason={reason ?? null}
      submit={restore}
      onClose={onClose}
    >
      {hosts.length > 0 && (
        <Field label="Report">
          <Select
            options={hosts.map(host => ({ value: host.id, label: `${host.name}, ${formatDateTime(host.time)}` }))}
            value={params.reportId}
            onChange={setWantedId}
          />
        </Field>
      )}
      {failed && <QueryError query={failed} what="the settings report" />}
      {!failed && preview.isPending && <p role="status">Reading the report…</p>}
      {preview.isSuccess && (
        <p role="status">
          {all.length - absent.length} of the {all.length} settings in this report are already here.
        </p>
      )}
      {missing.length > 1 && (
        <Checkbox
          label="Select all"
          hint={
            missing.every(each => each.preselected)
              ? undefined
              : 'Includes pools, host networks, system settings, routers, users and permissions, even those that were deleted on purpose.'
          }
          checked={items.length === missing.length}
          onChange={isOn => setSelection(Object.fromEntries(missing.map(each => [each.id, isOn])))}
        />
      )}
      {[...Map.groupBy(absent, ({ section }) => section)].map(([section, settings]) => (
        <Section key={section} title={section}>
          {settings.map(setting => (
            <Fragment key={setting.id}>
              <Checkbox
                label={setting.name}
                hint={setting.note ?? undefined}
                disabled={setting.status !== 'missing'}
                checked={isChosen(setting)}
                onChange={isOn => setSelection({ ...selection, [setting.id]: isOn })}
              />
              {isChosen(setting) &&
                setting.choices.map(choice => (
                  <div key={choice.name} className="ml-6">
                    <Field label={choice.label}>
                      <Select
                        options={choice.options}
                        placeholder="Select…"
                        value={optionOf(setting, choice)}
                        onChange={value => setOptions({ ...options, [`${setting.id} ${choice.name}`]: value })}
                      />
                    </Field>
                  </div>
                ))}
              {isChosen(setting) &&
                setting.secrets.map(({ field, label }) => (
                  <div key={field} className="ml-6">
                    <Field label={label}>
                      <SecretInput
                        field={field}
                        value={typed[setting.id]?.[field] ?? ''}
                        onChange={value =>
                          setTyped({ ...typed, [setting.id]: { ...typed[setting.id], [field]: value } })
                        }
                      />
                    </Field>
                  </div>
                ))}
            </Fragment>
          ))}
        </Section>
      ))}
      <p className="text-ink-2">
        Certificates, tokens and management addresses are{' '}
        <TextLink href={paths.help('site-loss', 'settings')}>entered again by hand</TextLink>.
      </p>
    </FormDialog>
  )
}

type SecretProps = { field: RestoreSecret['field']; value: string; onChange: (value: string) => void }

function SecretInput({ field, value, onChange }: SecretProps) {
  if (field === 'headers') return <TextArea mono value={value} onChange={event => onChange(event.target.value)} />
  const kind =
    field === 'url' ? { type: 'url', autoComplete: 'off' } : { type: 'password', autoComplete: 'new-password' }
  return <Input {...kind} value={value} onChange={event => onChange(event.target.value)} />
}
