import { useState } from 'react'
import type { FoundHost, HostRole, JoinPlan } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { addressOf } from './found-hosts.ts'
import { hostNameProblem, isUnnamed } from './host-name.ts'
import { PlanSummary } from './PlanSummary.tsx'
import { RoleField } from './RoleField.tsx'

type Props = { found?: FoundHost | undefined; initialRole?: HostRole; onClose: () => void }

/** Adds a host: its address, the code on its screen and its name, then the changes, then the task. */
export function AddHostDialog({ found, initialRole = 'compute', onClose }: Props) {
  const [address, setAddress] = useState(found === undefined ? '' : addressOf(found))
  const [code, setCode] = useState('')
  const [role, setRole] = useState(initialRole)
  const [plan, setPlan] = useState<JoinPlan>()
  const [name, setName] = useState(found === undefined || isUnnamed(found.name) ? '' : found.name)
  // The name of a host that was not found on the network is only known from its plan.
  const [needsName, setNeedsName] = useState(found !== undefined)
  const hostName = name.trim().toLowerCase()
  const access = { address: address.trim(), code: code.trim(), role, ...(hostName !== '' && { hostName }) }
  const check = useAction({
    title: 'Check host',
    quiet: true,
    run: () => api('POST', '/cluster/plans', { body: access }),
    onSuccess: result => (hostName === '' && isUnnamed(result.host.name) ? setNeedsName(true) : setPlan(result)),
  })
  const add = useAction({
    title: `Add ${plan?.host.name ?? 'host'}`,
    quiet: true,
    run: () => api('POST', '/cluster/members', { body: access }),
    done: `${plan?.host.name ?? 'The host'} is being added`,
    refresh: [['members'], ['tasks']],
    onSuccess: onClose,
  })
  const errors = fieldErrors(check.error)
  const missing =
    access.address === ''
      ? 'Enter the address of the host'
      : access.code === ''
        ? 'Enter the code of the host'
        : (hostNameProblem(hostName, needsName) ?? null)
  const askedName =
    check.isSuccess && needsName && hostName === '' ? 'This host has no name yet. Enter one.' : undefined
  if (plan !== undefined) {
    const blocked = plan.obstacles.length > 0 ? 'Resolve the problems first' : null
    return (
      <FormDialog
        title={`Add ${plan.host.name}`}
        action={role === 'witness' ? 'Add witness' : 'Add host'}
        reason={blocked}
        secondary={<Button onClick={() => setPlan(undefined)}>Back</Button>}
        submit={add}
        onClose={onClose}
      >
        <PlanSummary plan={plan} />
      </FormDialog>
    )
  }
  return (
    <FormDialog
      onClose={onClose}
      title={found === undefined ? 'Add host' : `Add ${isUnnamed(found.name) ? `the host at ${address}` : found.name}`}
      description={
        role === 'witness'
          ? 'A witness must be empty, and must not be a VM of this cluster.'
          : 'The host joins this cluster with its virtual machines, which keep running.'
      }
      action="Continue"
      reason={missing}
      submit={check}
    >
      {found === undefined && (
        <Field label="Address" hint="IP address or DNS name of the host." error={errors.address}>
          <Input name="address" mono value={address} onChange={event => setAddress(event.target.value)} />
        </Field>
      )}
      <Field
        label="Code"
        hint="Shown on the console of a new host. On a host that is already set up: Cluster → Show code."
        error={errors.code}
      >
        <Input
          name="code"
          mono
          autoCapitalize="characters"
          autoComplete="off"
          value={code}
          onChange={event => setCode(event.target.value)}
        />
      </Field>
      <Field
        label="Host name"
        hint={`Its name in the cluster and on the network.${needsName ? '' : ' Leave empty to keep its current name.'}`}
        error={hostNameProblem(hostName, false) ?? askedName ?? errors.hostName}
      >
        <Input
          name="host-name"
          autoCapitalize="none"
          autoComplete="off"
          value={name}
          onChange={event => setName(event.target.value)}
        />
      </Field>
      <RoleField value={role} onChange={setRole} />
    </FormDialog>
  )
}
