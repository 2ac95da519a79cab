import { useState } from 'react'
import { isMember } from '../../../../mgmt/src/network/security/membership.rules.ts'
import type { Tagged } from '../../api/client.ts'
import type { Router } from '../../api/types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink } from '../../components/Link.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { TagInput } from '../vms/TagInput.tsx'
import { EntryCard } from './EntryCard.tsx'
import { type EntryProps, useEntryForm } from './entries.ts'
import { PortFields, portsDraft, portsOf } from './PortFields.tsx'
import { useRoutedVms } from './RoutedVms.tsx'
import { externalAddress, serviceText, uplinkSubnet } from './router-view.ts'

const CHECKS = [
  { value: 'port', label: 'Port is open' },
  { value: 'http', label: 'HTTP request' },
  { value: 'none', label: 'VM is running' },
] as const

function LoadBalancerDialog(props: EntryProps<'loadBalancers'>) {
  const { router, entry } = props
  const [name, setName] = useState(entry?.name ?? '')
  const [address, setAddress] = useState(entry?.address ?? externalAddress(router) ?? '')
  const [ports, setPorts] = useState(portsDraft(entry))
  const [tags, setTags] = useState(entry?.tags ?? [])
  const [chosen, setChosen] = useState(entry?.check.type ?? 'port')
  const [path, setPath] = useState(entry?.check.type === 'http' ? entry.check.path : '/')

  const checks = CHECKS.filter(({ value }) => value !== 'http' || ports.protocol === 'tcp')
  const type = checks.some(({ value }) => value === chosen) ? chosen : 'port'
  const check = type === 'http' ? { type, path } : { type }
  const draft = { name: name.trim(), address, ...portsOf(ports), tags, check }
  const { dialog, errorOf } = useEntryForm('loadBalancers', props, draft)
  const count = useRoutedVms(router).filter(vm =>
    isMember({ vmIds: [], tags }, { vmId: vm.id, tags: vm.config.tags }),
  ).length
  const subnet = uplinkSubnet(router)
  return (
    <FormDialog {...dialog} reason={draft.name && address && ports.port ? null : 'Enter a name, an address and a port'}>
      <Field label="Name" required hint="VMs behind the router can resolve it." error={errorOf('name')}>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field
        label="Address"
        required
        hint={`${subnet ? `In ${subnet} for external clients. ` : ''}In one of the router's networks for its VMs only.`}
        error={errorOf('address')}
      >
        <Input mono value={address} onChange={event => setAddress(event.target.value)} />
      </Field>
      <PortFields value={ports} onChange={setPorts} errorOf={errorOf} />
      <Field
        label="Backend tags"
        required
        hint={`VMs in the router's networks with any of these tags${tags.length > 0 ? `: currently ${count}` : ''}.`}
        error={errorOf('tags')}
      >
        <TagInput value={tags} onChange={next => setTags([...next])} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Health check">
          <Select options={checks} value={type} onChange={setChosen} />
        </Field>
        {type === 'http' && (
          <Field label="Path" hint="Healthy with a status from 200 to 399." error={errorOf('check.path')}>
            <Input mono value={path} onChange={event => setPath(event.target.value)} />
          </Field>
        )}
      </div>
    </FormDialog>
  )
}

function Backends({ router, id }: { router: Router; id: string }) {
  const backends = router.state.backends.filter(({ loadBalancerId }) => loadBalancerId === id)
  if (backends.length === 0) return <StateBadge tone="warn" label="No VM has these tags" />
  return (
    <ul className="py-1.5">
      {backends.map(({ vmId, vmName, healthy }) => (
        <li key={vmId} className="flex min-h-6 items-center gap-3">
          <TextLink href={paths.vm(vmId)}>{vmName}</TextLink>
          <StateBadge tone={healthy ? 'ok' : 'bad'} label={healthy ? 'Healthy' : 'Unhealthy'} />
        </li>
      ))}
    </ul>
  )
}

export const LoadBalancers = ({ router }: { router: Tagged<Router> }) => (
  <EntryCard
    router={router}
    list="loadBalancers"
    title="Load balancers"
    addLabel="Add load balancer"
    empty="A load balancer distributes TCP or UDP connections among the healthy VMs with a tag."
    head={['Name', 'Listens on', 'Tags', 'Target port', 'Health check', 'Backends']}
    nameOf={({ name }) => name}
    cellsOf={({ id, address, tags, targetPort, check, ...service }) => [
      serviceText(address, service),
      tags.join(', '),
      targetPort,
      check.type === 'http' ? `GET ${check.path}` : CHECKS.find(({ value }) => value === check.type)?.label,
      <Backends key="backends" router={router} id={id} />,
    ]}
    Dialog={LoadBalancerDialog}
  />
)
