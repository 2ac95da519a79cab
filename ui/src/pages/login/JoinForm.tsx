import { type FormEvent, useState } from 'react'
import type { HostRole } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormError } from '../../components/FormError.tsx'
import { focusFirstError } from '../../components/focus.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { paths } from '../../util/paths.ts'
import { hostNameProblem, isUnnamed } from '../cluster/host-name.ts'
import { RoleField } from '../cluster/RoleField.tsx'

/** Sets up a host as a member of a cluster, whose accounts it then uses. */
export function JoinForm({ currentName }: { currentName: string }) {
  const [name, setName] = useState(isUnnamed(currentName) ? '' : currentName)
  const [setupCode, setSetupCode] = useState('')
  const [address, setAddress] = useState('')
  const [code, setCode] = useState('')
  const [role, setRole] = useState<HostRole>('compute')
  const [sent, setSent] = useState(false)
  const body = {
    setupCode: setupCode.trim(),
    address: address.trim(),
    code: code.trim(),
    role,
    hostName: name.trim().toLowerCase(),
  }
  const nameError = hostNameProblem(body.hostName, sent)
  const join = useAction({
    title: 'Join the cluster',
    quiet: true,
    run: () => api('POST', '/setup/actions/join', { body }),
    // All cached data about this host is outdated.
    onSuccess: () => window.location.assign(paths.login()),
  })
  const errors = fieldErrors(join.error)
  const missing = (value: string, what: string) => (sent && value === '' ? `Enter ${what}.` : undefined)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    setSent(true)
    if (Object.values(body).every(value => value !== '') && nameError === undefined) join.mutate()
    else focusFirstError()
  }
  return (
    <form noValidate onSubmit={submit} className="flex flex-col gap-4">
      <Field
        label="Setup code of this host"
        hint="Shown on the host's screen and on its serial console."
        error={missing(body.setupCode, 'the code shown on the host') ?? errors.setupCode}
      >
        <Input
          name="setup-code"
          mono
          autoFocus
          autoCapitalize="characters"
          value={setupCode}
          onChange={event => setSetupCode(event.target.value)}
        />
      </Field>
      <Field
        label="Address of a host in the cluster"
        error={missing(body.address, 'an IP address or a DNS name') ?? errors.address}
      >
        <Input name="address" mono value={address} onChange={event => setAddress(event.target.value)} />
      </Field>
      <Field
        label="Join code of the cluster"
        hint="On that host: Cluster → Show code."
        error={missing(body.code, 'the join code of the cluster') ?? errors.code}
      >
        <Input
          name="cluster-code"
          mono
          autoCapitalize="characters"
          autoComplete="off"
          value={code}
          onChange={event => setCode(event.target.value)}
        />
      </Field>
      <Field
        label="Host name"
        hint="This machine's name in the cluster and on the network."
        error={nameError ?? errors.hostName}
      >
        <Input name="host-name" autoCapitalize="none" value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <RoleField value={role} onChange={setRole} />
      <FormError error={join.error} />
      <Button type="submit" variant="primary" size="lg" busy={join.isPending}>
        Join the cluster
      </Button>
    </form>
  )
}
