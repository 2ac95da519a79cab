import { useMemo, useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { plural } from '../../util/units.ts'
import { tagsProblem } from './create/validate.ts'
import { NameList } from './NameList.tsx'
import { TagInput } from './TagInput.tsx'
import { changedTags, countTags, type TagChange } from './tags.ts'
import { vmApi } from './vm-api.ts'

type Props = { vms: readonly Vm[]; isPending: boolean; onClose: () => void; onSave: (change: TagChange) => void }

/** Adds tags to several VMs, and removes those that they have. */
export function EditTags({ vms, isPending, onClose, onSave }: Props) {
  const [add, setAdd] = useState<readonly string[]>([])
  const [remove, setRemove] = useState<readonly string[]>([])
  const current = useMemo(() => countTags(vms), [vms])
  const isChanged = add.length + remove.length > 0
  const reason = isChanged ? (tagsProblem(add) ?? null) : 'Add a tag, or select one to remove'
  return (
    <FormDialog
      requests={() => vms.map(vm => vmApi.update(vm.id, { tags: changedTags(vm.config.tags, { add, remove }) }, '*'))}
      size="sm"
      onClose={onClose}
      title={`Edit the tags of ${vms.length === 1 ? vms[0]?.name : plural(vms.length, 'VM')}`}
      action="Save"
      reason={reason}
      submit={{ isPending, error: null, isChanged }}
      onSubmit={() => onSave({ add, remove })}
    >
      <NameList names={vms.map(vm => vm.name)} />
      <Field label="Add">
        <TagInput value={add} onChange={setAdd} />
      </Field>
      {current.length > 0 && (
        <fieldset className="flex flex-col gap-1.5">
          <legend className="mb-1.5 font-medium">Remove</legend>
          {current.map(({ tag, count }) => (
            <Checkbox
              key={tag}
              label={tag}
              hint={count < vms.length && `on ${count} of them`}
              checked={remove.includes(tag)}
              onChange={checked => setRemove(checked ? [...remove, tag] : remove.filter(each => each !== tag))}
            />
          ))}
        </fieldset>
      )}
    </FormDialog>
  )
}
