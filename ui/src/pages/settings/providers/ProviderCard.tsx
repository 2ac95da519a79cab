import type { ReactNode } from 'react'
import type { GroupRoles as Rules } from '../../../../../mgmt/src/auth/external.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { withCurrent } from '../../../api/current.ts'
import type { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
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

type Props<Settings, Fields> = {
  title: string
  /** In the question before it is turned off. */
  noun: string
  /** Below `/settings/`. */
  path: 'single-sign-on' | 'saml' | 'ldap'
  stored: Settings
  read: () => Promise<Settings>
  /** The settings as the form shows them. */
  fieldsOf: (settings: Settings) => Fields
  put: (fields: Fields, ifMatch: string) => Promise<unknown>
  children: (form: ProviderForm<Fields>) => ReactNode
}

/** The settings of an identity provider, with the roles of its groups. Saving them turns it on. */
export function ProviderCard<Settings extends { enabled: boolean }, Fields extends Rules & { enabled: boolean }>({
  title,
  noun,
  path,
  stored,
  read,
  fieldsOf,
  put,
  children,
}: Props<Settings, Fields>) {
  const denied = useDenied('settings:write')
  const refresh = [['settings', 'one', path], queries.setup().queryKey]
  const form = useForm({
    resource: stored,
    read,
    toDraft(settings) {
      const fields = fieldsOf(settings)
      return {
        settings: fields,
        roles: { rows: fields.groups.map((each, id) => ({ ...each, id })), otherwise: fields.otherwise },
      }
    },
    save({ settings, roles }, { ifMatch }) {
      const groups = roles.rows.filter(({ group }) => group.trim() !== '').map(({ group, role }) => ({ group, role }))
      return put({ ...settings, groups, otherwise: roles.otherwise, enabled: true }, ifMatch)
    },
    done: `Saved; users can now log in with ${noun}`,
    refresh,
  })
  const { settings: fields, roles } = form.draft
  const disable = useAction({
    title: `Turn off ${noun}`,
    run: () => withCurrent(read, (current, ifMatch) => put({ ...fieldsOf(current), enabled: false }, ifMatch)),
    done: 'Turned off',
    refresh,
  })
  const turnOff = async () => {
    const message = 'The sessions of its users end immediately. The settings are kept.'
    if (await confirm({ title: `Turn off ${noun}?`, message, action: 'Turn off' })) disable.mutate()
  }
  const { errors } = form
  const groupsError = Object.entries(errors).find(([field]) => /^groups\b/.test(field))?.[1]
  const actions = (
    <>
      <StateBadge tone={stored.enabled ? 'ok' : 'neutral'} label={stored.enabled ? 'On' : 'Off'} />
      {stored.enabled && (
        <Button disabledReason={denied} busy={disable.isPending} onClick={() => void turnOff()}>
          Turn off
        </Button>
      )}
    </>
  )
  return (
    <Card title={title} actions={actions}>
      <CardForm
        submit={form}
        primary
        action={stored.enabled ? 'Save the settings' : 'Save and turn on'}
        reason={denied}
      >
        {children({ fields, errors, change: values => form.change({ settings: { ...fields, ...values } }) })}
        <GroupRoles
          {...roles}
          error={groupsError}
          onChange={values => form.change({ roles: { ...roles, ...values } })}
        />
      </CardForm>
    </Card>
  )
}
