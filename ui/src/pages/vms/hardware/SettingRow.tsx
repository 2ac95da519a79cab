import { Pencil } from 'lucide-react'
import { type FormEvent, type ReactNode, useState } from 'react'
import type { Vm, VmUpdate } from '../../../../../mgmt/api-types.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { changedText, vmApi } from '../vm-api.ts'

export type RowProps<D> = {
  vm: Tagged<Vm>
  label: string
  /** The current setting. */
  value: ReactNode
  draft: D
  fields: (draft: D, set: (values: Partial<D>) => void) => ReactNode
  /** The change to save, or why it cannot be saved. */
  change: (draft: D) => VmUpdate | string
}

/** A setting in a list, which is edited in place. */
export function SettingRow<D>(props: RowProps<D>) {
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

function Editor<D>({ vm, label, draft: initial, fields, change, onClose }: RowProps<D> & { onClose: () => void }) {
  const [draft, setDraft] = useState(initial)
  const wanted = change(draft)
  const save = useAction({
    title: `Change ${vm.name}`,
    run: (update: VmUpdate) => vmApi.update(vm.id, update, vm.etag),
    done: (changed, update) => changedText(changed, update, `${label} saved`),
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (typeof wanted !== 'string') save.mutate(wanted)
  }
  return (
    <form
      aria-label={label}
      onSubmit={submit}
      className="flex max-w-120 min-w-0 flex-1 flex-col gap-3 self-stretch py-1"
    >
      {fields(draft, values => setDraft(current => ({ ...current, ...values })))}
      <FormError error={save.error} />
      <span className="flex gap-2">
        <Button
          type="submit"
          variant="primary"
          busy={save.isPending}
          disabledReason={typeof wanted === 'string' ? wanted : null}
        >
          Save
        </Button>
        <CopyAs reason={typeof wanted === 'string' ? wanted : null} />
        <Button onClick={onClose}>Cancel</Button>
      </span>
    </form>
  )
}
