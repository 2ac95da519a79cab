import { useQuery } from '@tanstack/react-query'
import { KeyRound, Pencil, Plus, ShieldOff, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { User } from '../../../../mgmt/api-types.ts'
import { ADMINISTRATOR } from '../../../../mgmt/src/auth/user.rules.ts'
import { useDenied, useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { users } from '../../api/user-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Badge } from '../../ui/Badge.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { CreateUser } from './CreateUser.tsx'
import { EditUser } from './EditUser.tsx'
import { ResetPassword } from './ResetPassword.tsx'
import { TwoFactorPolicy } from './TwoFactorPolicy.tsx'

const SOURCES: Record<User['source'], string> = {
  local: 'password',
  'single-sign-on': 'single sign-on',
  saml: 'SAML',
  ldap: 'LDAP',
}

type Open = { dialog: 'edit' | 'password'; user: User }

function ResetTwoFactor({ name, denied }: { name: string; denied: string | null }) {
  const title = `Remove the second factors of ${name}`
  const reset = useAction({
    title,
    run: () => api('POST', '/users/{name}/actions/reset-two-factor', { params: { name } }),
    done: `${name} no longer has a second factor`,
    refresh: [users().queryKey],
  })
  const askToConfirm = async () => {
    const message = 'All sessions of this user end. The password is then enough to log in and add a new factor.'
    if (await confirm({ title: `${title}?`, message, action: 'Remove' })) reset.mutate()
  }
  return <IconButton label={title} icon={<ShieldOff />} disabledReason={denied} onClick={() => void askToConfirm()} />
}

function UserActions({ user, onOpen }: { user: User; onOpen: (open: Open) => void }) {
  const denied = useDenied('settings:write')
  const isOwn = useSession()?.username === user.name
  const remove = useAction({
    title: `Delete the user ${user.name}`,
    run: () => api('DELETE', '/users/{name}', { params: { name: user.name }, ifMatch: '*' }),
    done: `The user ${user.name} was deleted`,
    refresh: [users().queryKey],
  })
  const askToConfirm = async () => {
    const isLocal = user.source === 'local'
    const more = isLocal
      ? 'API tokens keep working.'
      : 'The user can log in again. To prevent that, turn off “Can log in” instead.'
    const message = `All sessions of this user end immediately. ${more}`
    if (await confirm({ title: `Delete ${user.name}?`, message, action: 'Delete' })) remove.mutate()
  }
  const elsewhere = user.source === 'local' ? null : 'The password of this user is not stored here.'
  const always = user.name === ADMINISTRATOR ? 'This is the built-in administrator.' : null
  return (
    <div className="flex justify-end gap-1">
      {user.twoFactor && !isOwn && <ResetTwoFactor name={user.name} denied={denied} />}
      <IconButton
        label={`Edit ${user.name}`}
        icon={<Pencil />}
        disabledReason={denied ?? always}
        onClick={() => onOpen({ dialog: 'edit', user })}
      />
      <IconButton
        label={`Reset the password of ${user.name}`}
        icon={<KeyRound />}
        disabledReason={denied ?? elsewhere ?? (isOwn ? 'Change your own password under Account.' : null)}
        onClick={() => onOpen({ dialog: 'password', user })}
      />
      <IconButton
        label={`Delete ${user.name}`}
        icon={<Trash2 />}
        disabledReason={denied ?? always ?? (isOwn ? 'Ask another administrator to delete your account.' : null)}
        onClick={() => void askToConfirm()}
      />
    </div>
  )
}

/** Creates, lists, changes and deletes users. */
export function UsersTab() {
  const denied = useDenied('settings:write')
  const all = useQuery(users())
  const [creating, setCreating] = useState(false)
  const [open, setOpen] = useState<Open | null>(null)
  const create = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create user
    </Button>
  )
  return (
    <div className="flex max-w-220 flex-col gap-4 px-5 py-4">
      <QueryState query={all} what="the users">
        {items => (
          <Card title="Users" padded={false} actions={create}>
            <SimpleTable
              label="Users"
              head={['Name', 'Full name', 'Role', 'Authentication', 'Access', '']}
              empty="No users."
              rows={items.map(user => ({
                key: user.name,
                cells: [
                  <span key="name" className="font-medium">
                    {user.name}
                  </span>,
                  user.fullName || '–',
                  user.role,
                  `${SOURCES[user.source]}${user.twoFactor ? ' and second factor' : ''}`,
                  user.disabled ? (
                    <Badge key="access" tone="warn">
                      disabled
                    </Badge>
                  ) : (
                    'allowed'
                  ),
                  <UserActions key="actions" user={user} onOpen={setOpen} />,
                ],
              }))}
            />
          </Card>
        )}
      </QueryState>
      <TwoFactorPolicy />
      {creating && <CreateUser onClose={() => setCreating(false)} />}
      {open?.dialog === 'edit' && <EditUser user={open.user} onClose={() => setOpen(null)} />}
      {open?.dialog === 'password' && <ResetPassword user={open.user} onClose={() => setOpen(null)} />}
    </div>
  )
}
