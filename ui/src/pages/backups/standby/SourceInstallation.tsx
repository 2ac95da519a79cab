import type { Backup } from '../../../../../mgmt/api-types.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { originOf } from '../backup-labels.ts'

type Props = {
  label: string
  /** The newest backup of the VM from each installation. */
  choices: readonly Backup[]
  value: string | undefined
  onChange: (installationId: string) => void
}

/** Empty unless several installations have backed up a VM with this id. */
export function SourceInstallation({ label, choices, value = '', onChange }: Props) {
  if (choices.length < 2) return null
  const options = choices.map(backup => ({
    value: backup.installation?.id ?? '',
    label: `${originOf(backup)}: ${backup.vmName}, last backup ${formatDateTime(backup.time)}`,
  }))
  return (
    <Field label={label} hint="Several installations have backed up a VM with this ID. The standby follows only one.">
      <Select placeholder="Choose an installation" options={options} value={value} onChange={onChange} />
    </Field>
  )
}
