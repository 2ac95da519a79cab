import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { AccessRole } from '../../../../mgmt/api-types.ts'
import { SCOPED } from '../../../../mgmt/src/access/grants/roles.rules.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { NameFields } from '../NameFields.tsx'
import { type GrantablePermission, PERMISSION_LABELS, permissionsText } from './labels.ts'
import { RowActions } from './RowActions.tsx'

function RoleDialog({ role, onClose }: { role: AccessRole | null; onClose: () => void }) {
  const title = role ? `Edit ${role.name}` : 'Create role'
  const form = useForm({
    resource: role ?? undefined,
    read: byId('/roles/{id}'),
    toDraft: role => ({
      name: role?.name ?? '',
      ...(role?.config ?? { description: '', permissions: [] as GrantablePermission[] }),
    }),
    create: body => api('POST', '/roles', { body }),
    save: (body, { current, ifMatch }) => api('PATCH', '/roles/{id}', { params: { id: current.id }, body, ifMatch }),
    refresh: [['roles'], ['grants']],
    onSuccess: onClose,
  })
  const { name, permissions } = form.draft
  const reason = name === '' ? 'Enter a name' : permissions.length === 0 ? 'Select a permission' : null
  return (
    <FormDialog
      size="lg"
      title={title}
      action={role ? 'Save' : 'Create'}
      reason={reason}
      submit={form}
      onClose={onClose}
    >
      <NameFields draft={form.draft} error={form.error} onChange={form.change} />
      {[true, false].map(isScoped => (
        <fieldset key={String(isScoped)} className="grid gap-2 sm:grid-cols-2">
          <legend className="pb-2 font-medium">{isScoped ? 'In any scope' : 'Only on the installation'}</legend>
          {(Object.keys(PERMISSION_LABELS) as GrantablePermission[])
            .filter(each => SCOPED.has(each) === isScoped)
            .map(each => (
              <Checkbox
                key={each}
                label={PERMISSION_LABELS[each]}
                checked={permissions.includes(each)}
                onChange={isOn =>
                  form.change({
                    permissions: isOn ? [...permissions, each] : permissions.filter(other => other !== each),
                  })
                }
              />
            ))}
        </fieldset>
      ))}
    </FormDialog>
  )
}

export function RolesCard() {
  const query = useQuery(accessQueries.roles())
  const denied = useDenied('settings:write')
  const [edited, setEdited] = useState<AccessRole | null>()
  const add = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setEdited(null)}>
      Create role
    </Button>
  )
  const rowOf = ({ id, name, config, state }: AccessRole) => ({
    key: id,
    cells: [
      name,
      <p key="permissions" className="max-w-160 py-1.5 whitespace-normal">
        {permissionsText(config.permissions)}
      </p>,
      state.builtIn ? (
        <p key="actions" className="text-right text-ink-3">
          Built in
        </p>
      ) : (
        <RowActions
          key="actions"
          kind="roles"
          id={id}
          name={name}
          onEdit={() => setEdited(query.data?.find(role => role.id === id))}
        />
      ),
    ],
  })
  return (
    <Card title="Roles" padded={false} actions={add}>
      <QueryState query={query} what="the roles">
        {roles => (
          <SimpleTable label="Roles" head={['Name', 'Permissions', '']} empty="No roles." rows={roles.map(rowOf)} />
        )}
      </QueryState>
      {edited !== undefined && <RoleDialog role={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  )
}
