import { useQuery } from '@tanstack/react-query'
import { Fragment, useState } from 'react'
import { api } from '../../api/client.ts'
import { read, readItems } from '../../api/query.ts'
import type { BackupTarget, RestorableSetting } from '../../api/types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink } from '../../components/Link.tsx'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { Section } from './FormDialog.tsx'

const TITLES: Record<RestorableSetting['kind'], string> = {
  folders: 'Folders',
  networks: 'Networks',
  projects: 'Projects',
  'security-groups': 'Security groups',
  'placement-rules': 'Affinity rules',
  'backup-jobs': 'Backup jobs',
  'resource-pools': 'Resource pools',
  'alert-rules': 'Alert rules',
  routers: 'Routers',
  users: 'Users',
  roles: 'Roles',
  'user-groups': 'Groups',
  grants: 'Grants',
  vpns: 'VPNs',
  'snapshot-schedules': 'Snapshot schedules',
  system: 'System settings',
  'notification-channels': 'Notification channels',
}

/** What exists changes from one visit to the next. */
const NOT_KEPT = { gcTime: 0 }

export function RestoreSettings({ target: { id, name }, onClose }: { target: BackupTarget; onClose: () => void }) {
  const [wantedId, setWantedId] = useState<string>()
  const [choices, setChoices] = useState<Readonly<Record<string, boolean>>>({})
  const [typed, setTyped] = useState<Readonly<Record<string, { url?: string; secret?: string }>>>({})
  const reports = useQuery({
    ...read(['settings-reports', id], '/backup-targets/{id}/settings', { params: { id } }),
    ...NOT_KEPT,
  })
  const hosts = reports.data?.hosts ?? []
  const params = { id, reportId: wantedId ?? hosts[0]?.id ?? '' }
  const preview = useQuery({
    ...readItems(['settings-reports', params], '/backup-targets/{id}/settings/{reportId}/preview', { params }),
    ...NOT_KEPT,
    enabled: params.reportId !== '',
  })
  const all = preview.data ?? []
  const absent = all.filter(each => each.status !== 'present')
  const missing = all.filter(each => each.status === 'missing')
  const isChosen = (each: RestorableSetting) => each.status === 'missing' && (choices[each.id] ?? each.preselected)
  const chosen = missing.filter(isChosen)
  const items = chosen.map(each => each.id)
  const secrets = chosen.filter(each => each.secrets.length > 0).map(each => ({ item: each.id, ...typed[each.id] }))
  const incomplete = chosen.find(each => each.secrets.some(({ field }) => !typed[each.id]?.[field]))
  const lacking = incomplete ? `Enter the credentials of ${incomplete.name}, or deselect it` : null
  const restore = useAction({
    title: 'Restore settings',
    quiet: true,
    run: () =>
      api('POST', '/backup-targets/{id}/settings/{reportId}/actions/restore', { params, body: { items, secrets } }),
    done: 'Restoring settings',
    refresh: [['tasks']],
    onSuccess: onClose,
  })
  const failed = [reports, preview].find(({ isError }) => isError)

  return (
    <FormDialog
      title={`Restore settings from ${name}`}
      description="Creates the selected settings, and those that they refer to. Nothing that exists is changed."
      action="Restore"
      reason={items.length === 0 ? 'Nothing is selected' : lacking}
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
              : 'Includes system settings, routers, users and permissions, even those that were deleted on purpose.'
          }
          checked={items.length === missing.length}
          onChange={isOn => setChoices(Object.fromEntries(missing.map(each => [each.id, isOn])))}
        />
      )}
      {[...Map.groupBy(absent, ({ kind }) => kind)].map(([kind, settings]) => (
        <Section key={kind} title={TITLES[kind]}>
          {settings.map(setting => (
            <Fragment key={setting.id}>
              <Checkbox
                label={setting.name}
                hint={setting.note ?? undefined}
                disabled={setting.status !== 'missing'}
                checked={isChosen(setting)}
                onChange={isOn => setChoices({ ...choices, [setting.id]: isOn })}
              />
              {isChosen(setting) &&
                setting.secrets.map(({ field, label }) => (
                  <div key={field} className="ml-6">
                    <Field label={label}>
                      <Input
                        type={field === 'url' ? 'url' : 'password'}
                        autoComplete={field === 'url' ? 'off' : 'new-password'}
                        value={typed[setting.id]?.[field] ?? ''}
                        onChange={event =>
                          setTyped({ ...typed, [setting.id]: { ...typed[setting.id], [field]: event.target.value } })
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
        Pools, host networks and certificates are{' '}
        <TextLink href={paths.help('site-loss', 'settings')}>entered again by hand</TextLink>.
      </p>
    </FormDialog>
  )
}
