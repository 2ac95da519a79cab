import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { AddressMapping, FailoverPreview, RecoveryPlan } from '../../../../mgmt/api-types.ts'
import { DEFAULT_PROJECT_ID, projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { contains, isAddress, isSubnet, parseAddress, parseSubnet } from '../../../../mgmt/src/core/lib/ip.ts'
import { useProjects } from '../../api/access-queries.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { byName } from '../../util/sort.ts'
import { optionOf } from '../backups/backup-labels.ts'
import { Section } from '../backups/FormDialog.tsx'

export type Tenancy = Pick<RecoveryPlan['config'], 'projectMappings' | 'securityGroupMappings'>

const NO_GROUP = 'none'

const sorted = (names: string[]) => [...new Set(names)].sort()
const isFor = (name: string) => (mapping: { from: string }) => mapping.from.toLowerCase() === name.toLowerCase()

type TenancyProps = {
  value: Tenancy
  /** Of the standby VMs that the mappings are for. */
  previews: readonly (FailoverPreview | undefined)[]
  onChange: (part: Tenancy) => void
}

export function TenancyFields({ value, previews, onChange }: TenancyProps) {
  const { projectMappings = [], securityGroupMappings = [] } = value
  const projects = useProjects()
  const groups = useQuery(securityQueries.allGroups()).data ?? []
  const known = previews.filter(each => each !== undefined)
  const sourceProjects = sorted([...projectMappings, ...known.map(each => each.project)].map(({ from }) => from))
  const sourceGroups = [...securityGroupMappings, ...known.flatMap(each => each.securityGroups)]
  const hasProjects = projects.length > 1 || sourceProjects.some(from => from !== 'default')
  if (sourceGroups.length === 0 && !(hasProjects && sourceProjects.length > 0)) return null

  const projectField = (from: string) => {
    const others = projectMappings.filter(each => !isFor(from)(each))
    return (
      <Field key={from} label={`Project ${from}`}>
        <Select
          options={[{ value: '', label: 'Not mapped' }, ...projects.toSorted(byName).map(optionOf)]}
          value={projectMappings.find(isFor(from))?.projectId ?? (from === 'default' ? DEFAULT_PROJECT_ID : '')}
          onChange={projectId => onChange({ projectMappings: projectId ? [...others, { from, projectId }] : others })}
        />
      </Field>
    )
  }
  const groupField = (from: string) => {
    const mapping = securityGroupMappings.find(isFor(from))
    const others = securityGroupMappings.filter(each => each !== mapping)
    const options = groups.toSorted(byName).map(group => {
      const project = group.projectId && projects.find(({ id }) => id === projectIdOf(group))
      return { value: group.id, label: project ? `${project.name}:${group.name}` : group.name }
    })
    const choose = (id: string) => (id === '' ? [] : [{ from, securityGroupId: id === NO_GROUP ? null : id }])
    return (
      <Field key={from} label={`Security group ${from}`}>
        <Select
          options={[
            { value: '', label: 'Same name, by tag or mandatory' },
            ...options,
            { value: NO_GROUP, label: 'Run without this group' },
          ]}
          value={mapping ? (mapping.securityGroupId ?? NO_GROUP) : ''}
          onChange={id => onChange({ securityGroupMappings: [...others, ...choose(id)] })}
        />
      </Field>
    )
  }
  return (
    <Section title="Projects and security groups">
      <div className="grid gap-4 sm:grid-cols-2">
        {hasProjects && sourceProjects.map(projectField)}
        {sorted(sourceGroups.map(({ from }) => from)).map(groupField)}
      </div>
    </Section>
  )
}

/** By field. */
export function addressProblems({ sourceSubnet, targetSubnet, gateway, nameServers = [] }: AddressMapping) {
  const problems: Partial<Record<keyof AddressMapping, string>> = {}
  if (!isSubnet(sourceSubnet)) problems.sourceSubnet = 'Enter a source subnet such as 10.1.0.0/24'
  if (!isSubnet(targetSubnet)) problems.targetSubnet = 'Enter a target subnet such as 10.2.0.0/24'
  else if (isSubnet(sourceSubnet) && parseSubnet(sourceSubnet).prefix !== parseSubnet(targetSubnet).prefix)
    problems.targetSubnet = 'Use the same prefix length for both subnets'
  else if (gateway && !(isAddress(gateway) && contains(parseSubnet(targetSubnet), parseAddress(gateway))))
    problems.gateway = `Enter a gateway in ${targetSubnet}`
  if (!nameServers.every(isAddress)) problems.nameServers = 'Enter the name servers as IPv4 addresses'
  return problems
}

type AddressProps = {
  from: string
  value: AddressMapping | undefined
  onChange: (value: AddressMapping | undefined) => void
}

export function AddressFields({ from, value, onChange }: AddressProps) {
  const [nameServers, setNameServers] = useState(value?.nameServers?.join(', ') ?? '')
  const toggle = (isOn: boolean) => {
    setNameServers('')
    onChange(isOn ? { sourceSubnet: '', targetSubnet: '' } : undefined)
  }
  const fieldsOf = (mapping: AddressMapping) => {
    const problems = addressProblems(mapping)
    const address = (key: 'sourceSubnet' | 'targetSubnet' | 'gateway', label: string, hint?: string) => (
      <Field label={label} hint={hint} error={mapping[key] && problems[key]}>
        <Input
          mono
          value={mapping[key] ?? ''}
          onChange={({ target }) => onChange({ ...mapping, [key]: target.value.trim() || (hint ? undefined : '') })}
        />
      </Field>
    )
    const changeNameServers = (text: string) => {
      const list = text.split(/[\s,]+/).filter(Boolean)
      setNameServers(text)
      onChange({ ...mapping, nameServers: list.length > 0 ? list : undefined })
    }
    return (
      <>
        {address('sourceSubnet', 'Source subnet')}
        {address('targetSubnet', 'Target subnet')}
        {address('gateway', 'Gateway', 'Empty keeps the host part of the former one.')}
        <Field label="Name servers" hint="Empty keeps the former ones." error={problems.nameServers}>
          <Input mono value={nameServers} onChange={({ target }) => changeNameServers(target.value)} />
        </Field>
        <Field
          label="Command for guests without cloud-init"
          hint="The guest agent runs it for each declared address, with {mac}, {oldAddress}, {address}, {prefixLength}, {gateway} and {nameServers} replaced."
          className="sm:col-span-2"
        >
          <TextArea
            mono
            rows={2}
            value={mapping.command ?? ''}
            onChange={({ target }) => onChange({ ...mapping, command: target.value || undefined })}
          />
        </Field>
      </>
    )
  }
  return (
    <>
      <div className="sm:col-span-2">
        <Checkbox label={`Change the IP addresses on ${from}`} checked={value !== undefined} onChange={toggle} />
      </div>
      {value && fieldsOf(value)}
    </>
  )
}
