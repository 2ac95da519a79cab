import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { type VmDisk, vmApi } from '../vm-api.ts'
import { DiskLimitFields, type Limits, limitsFrom, textsOf } from './DiskLimitFields.tsx'

/** Limits of a disk, such as "500 IOPS, 50 MiB/s". */
export const limitsText = ({ iops, mibPerSecond }: Limits = {}): string =>
  [iops && `${iops} IOPS`, mibPerSecond && `${mibPerSecond} MiB/s`].filter(Boolean).join(', ')

type Props = { vm: Vm; disk: VmDisk; name: string; onClose: () => void }

/** Limits the throughput of a disk, so that others can use the pool. */
export function LimitDisk({ vm, disk, name, onClose }: Props) {
  const isMember = !useMayEverywhere('vms:write')
  const form = useForm({
    resource: disk,
    read: () => vmApi.readDisk(vm, disk),
    toDraft: ({ limits }) => textsOf(limits),
    save: (texts, { ifMatch }) => vmApi.updateDisk(vm.id, disk.id, { limits: limitsFrom(texts).limits }, ifMatch),
    done: `Limits of ${name} saved`,
    refresh: [['vms']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Limit ${name}`}
      description="Reads and writes combined. Leave a field empty for no limit. A burst lasts up to one second."
      action="Save"
      reason={limitsFrom(form.draft).problem}
      submit={form}
    >
      <DiskLimitFields texts={form.draft} onChange={form.change} />
      {isMember && (
        <p className="text-xs text-ink-3">
          Members of a project cannot exceed what an administrator sets, unless the project allows it.
        </p>
      )}
    </FormDialog>
  )
}
