import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

export type Login = { user: string; password: string }
export const NO_LOGIN: Login = { user: '', password: '' }

/** The CHAP part of a request; empty without a user. */
export const chapIn = ({ user, password }: Login, mutual?: Login) =>
  user.trim() === ''
    ? {}
    : { chap: { user: user.trim(), password, ...(mutual && { mutual: { ...mutual, user: mutual.user.trim() } }) } }

type Props = { label: string; hint?: string; value: Login; onChange: (login: Login) => void }

export function ChapFields({ label, hint, value, onChange }: Props) {
  return (
    <div className="grid gap-4 sm:grid-cols-2">
      <Field label={`${label} user`} hint={hint}>
        <Input
          autoComplete="off"
          value={value.user}
          onChange={event => onChange({ ...value, user: event.target.value })}
        />
      </Field>
      <Field label={`${label} password`}>
        <Input
          type="password"
          autoComplete="new-password"
          value={value.password}
          onChange={event => onChange({ ...value, password: event.target.value })}
        />
      </Field>
    </div>
  )
}
