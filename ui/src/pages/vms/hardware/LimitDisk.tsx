import { useState } from 'react'
import { burstProblem } from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/vms/hardware/limits.rules.ts'
import type { Vm } from '../../../api/types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { wholeNumber } from '../create/draft.ts'
import { type VmDisk, vmApi } from '../vm-api.ts'

type Limits = NonNullable<VmDisk['limits']>

const FIELDS: { key: keyof Limits; label: string; unit: string; max: number }[] = [
  { key: 'iops', label: 'Operations', unit: 'IOPS', max: LIMITS.diskIops },
  { key: 'burstIops', label: 'Operations, burst', unit: 'IOPS', max: LIMITS.diskIops },
  { key: 'mibPerSecond', label: 'Throughput', unit: 'MiB/s', max: LIMITS.diskMibPerSecond },
  { key: 'burstMibPerSecond', label: 'Throughput, burst', unit: 'MiB/s', max: LIMITS.diskMibPerSecond },
]

/** Limits of a disk, such as "500 IOPS, 50 MiB/s". */
export const limitsText = ({ iops, mibPerSecond }: Limits = {}): string =>
  [iops && `${iops} IOPS`, mibPerSecond && `${mibPerSecond} MiB/s`].filter(Boolean).join(', ')

type Props = { vm: Vm; disk: VmDisk; name: string; onClose: () => void }

/** Limits the throughput of a disk, so that others can use the pool. */
export function LimitDisk({ vm, disk, name, onClose }: Props) {
  const [texts, setTexts] = useState<Partial<Record<keyof Limits, string>>>(() =>
    Object.fromEntries(Object.entries(disk.limits ?? {}).map(([key, value]) => [key, String(value)])),
  )
  const typed = FIELDS.filter(({ key }) => texts[key]?.trim())
  const wrong = typed.find(({ key, max }) => !isWithin(wholeNumber(texts[key] ?? ''), { min: 1, max }))
  const limits: Limits = Object.fromEntries(typed.map(({ key }) => [key, wholeNumber(texts[key] ?? '')]))
  const problem = wrong
    ? `${wrong.label}: use a whole number up to ${wrong.max.toLocaleString('en')}.`
    : (burstProblem(limits) ?? null)
  const save = useAction({
    title: `Limit ${name}`,
    run: () => vmApi.updateDisk(vm.id, disk.id, { limits }),
    done: `Limits of ${name} saved`,
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Limit ${name}`}
      description="Reads and writes combined. Leave a field empty for no limit. A burst lasts up to one second."
      action="Save"
      reason={problem}
      submit={save}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        {FIELDS.map(({ key, label, unit }) => (
          <Field key={key} label={label}>
            <Input
              inputMode="numeric"
              suffix={unit}
              value={texts[key] ?? ''}
              onChange={event => setTexts(current => ({ ...current, [key]: event.target.value }))}
            />
          </Field>
        ))}
      </div>
      {problem && <p className="text-xs text-bad">{problem}</p>}
    </FormDialog>
  )
}
