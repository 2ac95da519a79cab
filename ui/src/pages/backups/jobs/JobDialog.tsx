import type { BackupJob, BackupTarget } from '../../../../../mgmt/api-types.ts'
import { DEFAULT_RETRIES } from '../../../../../mgmt/src/backups/jobs/retry.rules.ts'
import { selectsNothing } from '../../../../../mgmt/src/backups/jobs/selection.rules.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { ScheduleField } from '../../../components/ScheduleField.tsx'
import { ownZone } from '../../../components/schedule.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { optionOf, retentionText } from '../backup-labels.ts'
import { NumberField, Section } from '../FormDialog.tsx'
import { ExcludedDisks } from './ExcludedDisks.tsx'
import { ReportChannels } from './ReportChannels.tsx'
import { RetentionFields } from './RetentionFields.tsx'
import { SelectionFields } from './SelectionFields.tsx'

type Config = BackupJob['config']
type Props = { job?: BackupJob; targets: readonly BackupTarget[]; onClose: () => void; onSaved?: () => void }

const newConfig = (backupTargetId = ''): Config => ({
  enabled: true,
  backupTargetId,
  allVms: true,
  vmIds: [],
  tags: [],
  folderIds: [],
  excludedVmIds: [],
  schedule: { every: 'day', time: '02:00', weekdays: ['sunday'], timeZone: ownZone() },
  retention: { last: 0, daily: 7, weekly: 4, monthly: 6, yearly: 0 },
  quiesce: true,
  includeSettings: true,
  bandwidthMiBps: null,
  bootTestDays: null,
  copyBackupTargetId: null,
  copyRetention: null,
})

function missing(name: string, config: Config): string | null {
  const { schedule, retention, copyRetention } = config
  if (name.trim() === '') return 'Enter a name first'
  if (selectsNothing(config)) return 'Choose virtual machines, tags or folders first'
  if (schedule.time === '') return 'Enter a time first'
  if (schedule.weekdays.length === 0) return 'Choose a weekday first'
  return retentionText(retention) && retentionText(copyRetention ?? retention) ? null : 'Keep at least one backup'
}

export function JobDialog({ job, targets, onClose, onSaved }: Props) {
  const writable = targets.filter(({ config }) => !config.readOnly)
  const form = useForm({
    resource: job,
    read: byId('/backup-jobs/{id}'),
    toDraft: job => ({ name: job?.name ?? '', ...(job?.config ?? newConfig(writable[0]?.id)) }),
    create: body => api('POST', '/backup-jobs', { body }),
    save(draft, { current: { id, config }, ifMatch }) {
      // An absent field would keep the number that the job has.
      const retries = draft.retries ?? (config.retries === undefined ? undefined : DEFAULT_RETRIES)
      return api('PATCH', '/backup-jobs/{id}', { params: { id }, body: { ...draft, retries }, ifMatch })
    },
    refresh: BACKUP_KEYS,
    onSuccess() {
      onClose()
      onSaved?.()
    },
  })
  const { draft: config, change } = form
  const { name, schedule, backupTargetId, copyBackupTargetId } = config
  const used = targets.filter(({ id }) => id === backupTargetId || id === copyBackupTargetId)
  const others = writable.filter(({ id }) => id !== backupTargetId)
  return (
    <FormDialog
      size="lg"
      title={job ? `Edit ${job.name}` : 'Create backup job'}
      action={job ? 'Save' : 'Create'}
      reason={missing(name, config)}
      submit={form}
      onClose={onClose}
    >
      <div className="grid gap-3 sm:grid-cols-2">
        <Field label="Name" error={form.errors.name}>
          <Input maxLength={80} {...form.text('name')} />
        </Field>
        <Field label="Target">
          <Select
            options={writable.map(optionOf)}
            value={backupTargetId}
            onChange={id =>
              change({ backupTargetId: id, ...(id === copyBackupTargetId && { copyBackupTargetId: null }) })
            }
          />
        </Field>
      </div>
      <SelectionFields value={config} onlyHostIds={used.flatMap(({ state }) => state.hostId ?? [])} onChange={change} />
      <ExcludedDisks config={config} onChange={excludedDisks => change({ excludedDisks })} />
      <Section title="Schedule">
        <div className="grid gap-3 sm:grid-cols-3 sm:[&>fieldset]:order-last sm:[&>fieldset]:col-span-3">
          <ScheduleField
            withOnce={job?.config.schedule.every === 'once'}
            value={schedule}
            onChange={next => change({ schedule: next })}
          />
        </div>
      </Section>
      <Section title="Backups to keep">
        <RetentionFields schedule={schedule} {...form.field('retention')} />
      </Section>
      {others.length > 0 && (
        <Section title="Second copy">
          <Field label="Copy to" hint="After each run, with its own retention.">
            <Select
              options={[{ value: '', label: 'No copy' }, ...others.map(optionOf)]}
              value={copyBackupTargetId ?? ''}
              onChange={id =>
                change(id ? { copyBackupTargetId: id } : { copyBackupTargetId: null, copyRetention: null })
              }
            />
          </Field>
          {copyBackupTargetId && (
            <RetentionFields
              value={config.copyRetention ?? config.retention}
              schedule={schedule}
              onChange={copyRetention => change({ copyRetention })}
            />
          )}
        </Section>
      )}
      <Section title="Options">
        <div className="grid gap-3 sm:grid-cols-2">
          <NumberField
            label="Bandwidth limit"
            hint="Optional. Applies to each host."
            suffix="MiB/s"
            max={100_000}
            {...form.field('bandwidthMiBps')}
          />
          <NumberField
            label="Boot test every"
            hint="Optional. Starts a new backup of each running VM, without network."
            suffix="days"
            max={365}
            {...form.field('bootTestDays')}
          />
          <NumberField
            label="Retries"
            hint={`How often a run tries a failed VM again. The default is ${DEFAULT_RETRIES}.`}
            min={0}
            max={5}
            value={config.retries ?? null}
            onChange={retries => change({ retries: retries ?? undefined })}
          />
        </div>
        <Checkbox label="Quiesce the file systems" hint="In guests whose agent responds." {...form.toggle('quiesce')} />
        <Checkbox
          label="Include a settings report"
          hint="The settings of hosts and cluster, without secrets, for rebuilding the site."
          {...form.toggle('includeSettings')}
        />
      </Section>
      <ReportChannels
        value={config.reportChannelIds ?? []}
        onChange={reportChannelIds => change({ reportChannelIds })}
      />
    </FormDialog>
  )
}
