import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { AccessRole } from '../../../../mgmt/api-types.ts'
import { SCOPED } from '../../../../mgmt/src/access/grants/roles.rules.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { api, getTagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { NameFields } from '../NameFields.tsx'
import { type GrantablePermission, PERMISSION_LABELS, permissionsText } from './labels.ts'
import { RowActions } from './RowActions.tsx'

function RoleDialog({ role, onClose }: { role: Tagged<AccessRole> | null; onClose: () => void }) {
  const [body, setBody] = useState({
    name: role?.name ?? '',
    ...(role?.config ?? { description: '', permissions: [] as GrantablePermission[] }),
  })
  const title = role ? `Edit ${role.name}` : 'Create role'
  const save = useAction({
    title,
    quiet: true,
    run: () =>
      role
        ? api('PATCH', '/roles/{id}', { params: { id: role.id }, ifMatch: role.etag, body })
        : api('POST', '/roles', { body }),
    refresh: [['roles'], ['grants']],
    onSuccess: onClose,
  })
  const { permissions } = body
  const reason = body.name === '' ? 'Enter a name' : permissions.length === 0 ? 'Select a permission' : null
  return (
    <FormDialog
      size="lg"
      title={title}
      action={role ? 'Save' : 'Create'}
      reason={reason}
      submit={save}
      onClose={onClose}
    >
      <NameFields draft={body} error={save.error} onChange={setBody} />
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
                  setBody({
                    ...body,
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
  const [edited, setEdited] = useState<Tagged<AccessRole> | null>()
  const edit = useAction({
    title: 'Edit role',
    run: (id: string) => getTagged('/roles/{id}', { params: { id } }),
    onSuccess: role => setEdited(role),
  })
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
        <RowActions key="actions" kind="roles" id={id} name={name} onEdit={() => edit.mutate(id)} />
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
