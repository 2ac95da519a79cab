import { useQuery } from '@tanstack/react-query'
import { X } from 'lucide-react'
import type { BackupJob } from '../../../../../mgmt/api-types.ts'
import { selectVms } from '../../../../../mgmt/src/backups/jobs/selection.rules.ts'
import { queries } from '../../../api/queries.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { nameIn } from '../../../util/name-in.ts'

type Config = BackupJob['config']
type Excluded = NonNullable<Config['excludedDisks']>

const keyOf = ({ vmId, id }: Excluded[number]) => `${vmId} ${id}`

export function ExcludedDisks({ config, onChange }: { config: Config; onChange: (disks: Excluded) => void }) {
  const { excludedDisks: excluded = [] } = config
  const { data: vms = [], isSuccess: hasVms } = useQuery(queries.allVms())
  const selectedIds = new Set(selectVms(config, vms, useQuery(queries.allFolders()).data ?? []).map(({ id }) => id))
  const disks = vms.flatMap(vm =>
    vm.config.disks.map(({ id, name, sizeGiB }, index) => ({
      disk: { vmId: vm.id, id },
      value: keyOf({ vmId: vm.id, id }),
      label: `${vm.name}: ${name ?? `disk ${index + 1}`}${sizeGiB === undefined ? '' : ` (${sizeGiB} GiB)`}`,
    })),
  )
  const names = hasVms ? disks.map(({ value, label }) => ({ id: value, name: label })) : undefined
  const offered = disks.filter(({ disk, value }) => selectedIds.has(disk.vmId) && !excluded.map(keyOf).includes(value))
  const add = (key: string | null) =>
    onChange([...excluded, ...offered.filter(({ value }) => value === key).map(({ disk }) => disk)])
  return (
    <>
      <Field
        label="Exclude disks"
        hint="New backups lack them. The last backup that has them stays until you delete it. A disk that is added later is backed up."
      >
        <Combobox
          clearOnSelect
          items={offered}
          value={null}
          placeholder="Choose a disk"
          onChange={key => key && add(key)}
        />
      </Field>
      {excluded.length > 0 && (
        <ul aria-label="Excluded disks" className="flex flex-wrap gap-x-3 gap-y-1">
          {excluded.map(entry => {
            const label = nameIn(names, keyOf(entry), 'A disk that no longer exists')
            return (
              <li key={keyOf(entry)} className="flex items-center gap-1">
                {label}
                <IconButton
                  size="sm"
                  label={`Stop excluding ${label}`}
                  icon={<X />}
                  onClick={() => onChange(excluded.filter(each => each !== entry))}
                />
              </li>
            )
          })}
        </ul>
      )}
    </>
  )
}
