import { Pencil } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import type { Vm, VmUpdate } from '../../../../../mgmt/api-types.ts'
import { withPresets } from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { isRecording } from '../../../api/recording.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Button } from '../../../ui/Button.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { askAboutMemory } from '../memory-question.ts'
import { changedText, vmApi } from '../vm-api.ts'

const configOf = ({ config }: Vm) => ({ ...config, ...withPresets(config) })
type Config = ReturnType<typeof configOf>

const takesMemory = ({ state }: Vm, update: VmUpdate) =>
  !['off', 'crashed'].includes(state.power) && ('memoryMiB' in update || 'minMemoryMiB' in update)

function askAboutGrowth({ config, state }: Vm, update: VmUpdate) {
  const { memoryMiB = config.memoryMiB, minMemoryMiB = config.minMemoryMiB } = update
  return askAboutMemory(
    [{ hostId: state.hostId, config: { ...config, memoryMiB, minMemoryMiB }, instead: config }],
    'Save',
  )
}

export type RowProps<D> = {
  vm: Tagged<Vm>
  label: string
  /** The current setting. */
  value: ReactNode
  /** The values of the fields, from a configuration with its presets filled in. */
  draft: (config: Config) => D
  fields: (draft: D, set: (values: Partial<D>) => void) => ReactNode
  /** The change to save, or why it cannot be saved. */
  change: (draft: D, config: Config) => VmUpdate | string
}

/** A setting in a list, which is edited in place. */
export function SettingRow<D extends object>(props: RowProps<D>) {
  const { vm, label, value } = props
  const [editing, setEditing] = useState(false)
  const denied = useDenied('vms:write')
  return (
    <li className="flex min-h-10 items-start gap-4 border-b px-4 py-1.5 last:border-b-0 max-sm:flex-col max-sm:gap-0">
      <span className="w-40 shrink-0 py-1 text-ink-3">{label}</span>
      {editing ? (
        <Editor {...props} onClose={() => setEditing(false)} />
      ) : (
        <span className="flex min-w-0 flex-1 items-start gap-2 self-stretch">
          <span className="min-w-0 flex-1 py-1">{value}</span>
          <IconButton
            size="sm"
            label={`Edit ${label}`}
            icon={<Pencil />}
            disabledReason={denied ?? whyNot('editHardware', vm)}
            onClick={() => setEditing(true)}
          />
        </span>
      )}
    </li>
  )
}

function Editor<D extends object>({
  vm,
  label,
  draft,
  fields,
  change,
  onClose,
}: RowProps<D> & { onClose: () => void }) {
  const form = useForm({
    resource: vm,
    read: vmApi.read,
    toDraft: vm => draft(configOf(vm)),
    async save(draft, { current, ifMatch }) {
      const update = change(draft, configOf(current))
      if (typeof update === 'string') throw new Error(update)
      const query = takesMemory(current, update) && !isRecording() ? await askAboutGrowth(current, update) : {}
      if (query === undefined) throw new Error('Nothing was changed.')
      return changedText(await vmApi.update(vm.id, update, ifMatch, query), update, `${label} saved`)
    },
    done: message => message,
    refresh: [['vms']],
    onSuccess: onClose,
  })
  const wanted = change(form.draft, configOf(vm))
  return (
    <CardForm
      primary
      label={label}
      submit={form}
      reason={typeof wanted === 'string' ? wanted : null}
      secondary={<Button onClick={onClose}>Cancel</Button>}
      className="max-w-120 min-w-0 flex-1 self-stretch"
    >
      {fields(form.draft, form.change)}
    </CardForm>
  )
}
