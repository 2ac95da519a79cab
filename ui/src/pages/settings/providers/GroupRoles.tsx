import { Plus, Trash2 } from 'lucide-react'
import type { Role } from '../../../../../mgmt/api-types.ts'
import type { GroupRoles as Rules } from '../../../../../mgmt/src/auth/external.rules.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { ROLES } from '../roles.ts'

/** A row of the form; the id only tells rows apart. */
export type GroupRow = Rules['groups'][number] & { id: number }
const rolesOnly = ROLES.map(({ value, label }) => ({ value, label }))
const orNone = [{ value: 'none', label: 'No access' } as const, ...rolesOnly]

type Props = {
  rows: readonly GroupRow[]
  otherwise: Role | null
  error: string | undefined
  onChange: (change: { rows?: GroupRow[]; otherwise?: Role | null }) => void
}

/** Maps the groups of an identity provider to roles. */
export function GroupRoles({ rows, otherwise, error, onChange }: Props) {
  const change = (row: GroupRow) => onChange({ rows: rows.map(each => (each.id === row.id ? row : each)) })
  const add = () => {
    const id = Math.max(0, ...rows.map(row => row.id)) + 1
    onChange({ rows: [...rows, { id, group: '', role: 'viewer' }] })
  }
  return (
    <fieldset className="flex flex-col gap-3">
      <legend className="mb-1 text-sm font-medium">Group roles</legend>
      {rows.map((row, index) => (
        <div key={row.id} className="flex items-end gap-2">
          <Field label={`Group ${index + 1}`} className="flex-1">
            <Input value={row.group} onChange={event => change({ ...row, group: event.target.value })} />
          </Field>
          <Field label={`Role of group ${index + 1}`}>
            <Select options={rolesOnly} value={row.role} onChange={role => change({ ...row, role })} />
          </Field>
          <IconButton
            label={`Remove group ${index + 1}`}
            icon={<Trash2 />}
            onClick={() => onChange({ rows: rows.filter(each => each !== row) })}
          />
        </div>
      ))}
      {error && <p className="text-xs text-bad">{error}</p>}
      <div>
        <Button icon={<Plus />} onClick={add}>
          Add a group
        </Button>
      </div>
      <Field label="Everyone else" hint="Users who are in none of these groups.">
        <Select
          options={orNone}
          value={otherwise ?? 'none'}
          onChange={role => onChange({ otherwise: role === 'none' ? null : role })}
        />
      </Field>
    </fieldset>
  )
}
