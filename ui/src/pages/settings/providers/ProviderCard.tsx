import { type FormEvent, type ReactNode, useRef, useState } from 'react'
import type { GroupRoles as Rules } from '../../../../../mgmt/src/auth/external.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { getTagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { GroupRoles } from './GroupRoles.tsx'

export type ProviderForm<Fields> = {
  fields: Fields
  change: (values: Partial<Fields>) => void
  errors: ReturnType<typeof fieldErrors>
}

type Props<Fields> = {
  title: string
  /** In the question before it is turned off. */
  noun: string
  /** Below `/settings/`. */
  path: 'single-sign-on' | 'saml' | 'ldap'
  /** The stored settings, as the form shows them. */
  stored: Fields
  etag: string
  put: (fields: Fields, ifMatch: string) => Promise<unknown>
  children: (form: ProviderForm<Fields>) => ReactNode
}

/** The settings of an identity provider, with the roles of its groups. Saving them turns it on. */
export function ProviderCard<Fields extends Rules & { enabled: boolean }>({
  title,
  noun,
  path,
  stored,
  etag,
  put,
  children,
}: Props<Fields>) {
  const denied = useDenied('settings:write')
  const [fields, setFields] = useState(stored)
  const [roles, setRoles] = useState({
    rows: stored.groups.map((each, id) => ({ ...each, id })),
    otherwise: stored.otherwise,
  })
  // ETag of the displayed values, so that changes by others are not overwritten.
  const seen = useRef(etag)
  const save = useAction({
    title,
    quiet: true,
    run: async (values: Fields) => {
      await put(values, seen.current)
      seen.current = (await getTagged(`/settings/${path}`)).etag
    },
    done: (_, { enabled }) => (enabled ? `Saved; users can now log in with ${noun}` : 'Turned off'),
    refresh: [['settings', 'one', path], queries.setup().queryKey],
  })
  const turnOff = async () => {
    const message = 'The sessions of its users end immediately. The settings are kept.'
    if (await confirm({ title: `Turn off ${noun}?`, message, action: 'Turn off' }))
      save.mutate({ ...stored, enabled: false })
  }
  const submit = (event: FormEvent) => {
    event.preventDefault()
    const groups = roles.rows.filter(({ group }) => group.trim() !== '').map(({ group, role }) => ({ group, role }))
    save.mutate({ ...fields, groups, otherwise: roles.otherwise, enabled: true })
  }
  const errors = fieldErrors(save.error)
  const groupsError = Object.entries(errors).find(([field]) => /^groups\b/.test(field))?.[1]
  const actions = (
    <>
      <StateBadge tone={stored.enabled ? 'ok' : 'neutral'} label={stored.enabled ? 'On' : 'Off'} />
      {stored.enabled && (
        <Button disabledReason={denied} busy={save.isPending} onClick={() => void turnOff()}>
          Turn off
        </Button>
      )}
    </>
  )
  return (
    <Card title={title} actions={actions}>
      <form onSubmit={submit} className="flex flex-col gap-4">
        {children({ fields, errors, change: values => setFields(current => ({ ...current, ...values })) })}
        <GroupRoles {...roles} error={groupsError} onChange={values => setRoles({ ...roles, ...values })} />
        <FormError error={save.error} />
        <div>
          <Button type="submit" variant="primary" busy={save.isPending} disabledReason={denied}>
            {stored.enabled ? 'Save the settings' : 'Save and turn on'}
          </Button>
        </div>
      </form>
    </Card>
  )
}
