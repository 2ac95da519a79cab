import type { Router } from '../../../../mgmt/api-types.ts'
import { type InProject, inProjectOf, projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { isBackend } from '../../../../mgmt/src/network/routers/balancers/backend.rules.ts'
import { candidateOf } from '../../../../mgmt/src/network/security/membership.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { projectStore } from '../../api/chosen-project.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink } from '../../components/Link.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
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

/** An HTTP request needs TCP. */
const checkFor = (protocol: string, chosen: (typeof CHECKS)[number]['value']) =>
  chosen === 'http' && protocol !== 'tcp' ? 'port' : chosen

function LoadBalancerDialog(props: EntryProps<'loadBalancers'>) {
  const { router } = props
  const projects = useProjects().toSorted(byName)
  const currentId = projectStore.get()?.id

  const { form, dialog, errorOf } = useEntryForm('loadBalancers', props, {
    toDraft: entry => ({
      name: entry?.name ?? '',
      address: entry?.address ?? externalAddress(router) ?? '',
      ports: portsDraft(entry),
      projectId: projectIdOf(entry ?? { projectId: currentId }),
      tags: entry?.tags ?? [],
      sessionAffinity: entry?.sessionAffinity ?? false,
      healthCheck: entry?.check.type ?? 'port',
      path: entry?.check.type === 'http' ? entry.check.path : '/',
    }),
    toEntry: ({ name, address, ports, projectId, tags, sessionAffinity, healthCheck, path }) => {
      const type = checkFor(ports.protocol, healthCheck)
      return {
        name: name.trim(),
        address,
        ...portsOf(ports),
        ...inProjectOf({ projectId }),
        tags,
        check: type === 'http' ? { type, path } : { type },
        ...(sessionAffinity && { sessionAffinity }),
      }
    },
  })
  const { name, address, ports, projectId, tags, healthCheck } = form.draft
  const checks = CHECKS.filter(({ value }) => checkFor(ports.protocol, value) === value)
  const type = checkFor(ports.protocol, healthCheck)
  const count = useRoutedVms(router).filter(vm =>
    isBackend({ ...inProjectOf({ projectId }), tags }, candidateOf(vm)),
  ).length
  const subnet = uplinkSubnet(router)
  return (
    <FormDialog
      {...dialog}
      reason={name.trim() && address && ports.port ? null : 'Enter a name, an address and a port'}
    >
      <Field label="Name" required hint="VMs behind the router can resolve it." error={errorOf('name')}>
        <Input {...form.text('name')} />
      </Field>
      <Field
        label="Address"
        required
        hint={`${subnet ? `In ${subnet} for external clients. ` : ''}In one of the router's networks for its VMs only.`}
        error={errorOf('address')}
      >
        <Input mono {...form.text('address')} />
      </Field>
      <PortFields {...form.field('ports')} errorOf={errorOf} />
      {projects.length > 1 && (
        <Field label="Backend project" hint="VMs of other projects get no connections." error={errorOf('projectId')}>
          <Select options={projects.map(({ id, name }) => ({ value: id, label: name }))} {...form.field('projectId')} />
        </Field>
      )}
      <Field
        label="Backend tags"
        required
        hint={`VMs in the router's networks with any of these tags${tags.length > 0 ? `: currently ${count}` : ''}.`}
        error={errorOf('tags')}
      >
        <TagInput value={tags} onChange={next => form.change({ tags: [...next] })} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Health check">
          <Select options={checks} value={type} onChange={healthCheck => form.change({ healthCheck })} />
        </Field>
        {type === 'http' && (
          <Field label="Path" hint="Healthy with a status from 200 to 399." error={errorOf('check.path')}>
            <Input mono {...form.text('path')} />
          </Field>
        )}
      </div>
      <Switch
        label="Session affinity"
        hint="All connections from one client go to the same backend."
        {...form.toggle('sessionAffinity')}
      />
    </FormDialog>
  )
}

function BackendTags({ tags, projectId }: InProject & { tags: readonly string[] }) {
  const projects = useProjects()
  const project = projects.length > 1 && projects.find(({ id }) => id === projectIdOf({ projectId }))
  return (
    <span>
      {tags.join(', ')}
      {project && <span className="text-ink-2"> in project {project.name}</span>}
    </span>
  )
}

function Backends({ router, id }: { router: Router; id: string }) {
  const backends = router.state.backends.filter(({ loadBalancerId }) => loadBalancerId === id)
  if (backends.length === 0) return <StateBadge tone="warn" label="No matching VM" />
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
    cellsOf={({ id, address, projectId, tags, targetPort, check, ...service }) => [
      `${serviceText(address, service)}${service.sessionAffinity ? ', with session affinity' : ''}`,
      <BackendTags key="tags" tags={tags} projectId={projectId} />,
      targetPort,
      check.type === 'http' ? `GET ${check.path}` : CHECKS.find(({ value }) => value === check.type)?.label,
      <Backends key="backends" router={router} id={id} />,
    ]}
    Dialog={LoadBalancerDialog}
  />
)
