import { fieldErrors } from '../api/errors.ts'
import { Field } from '../ui/Field.tsx'
import { Input } from '../ui/Input.tsx'

type Names = { name: string; description: string }

/** The first two fields of a form. `error` is that of its request. */
export function NameFields<T extends Names>({
  draft,
  error,
  onChange,
}: {
  draft: T
  error: unknown
  onChange: (draft: T) => void
}) {
  return (
    <>
      <Field label="Name" error={fieldErrors(error).name}>
        <Input
          maxLength={63}
          value={draft.name}
          onChange={({ target }) => onChange({ ...draft, name: target.value.trim() })}
        />
      </Field>
      <Field label="Description">
        <Input value={draft.description} onChange={({ target }) => onChange({ ...draft, description: target.value })} />
      </Field>
    </>
  )
}
