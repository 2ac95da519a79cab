import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { SecurityGroup, SecurityRule } from '../../../../mgmt/api-types.ts'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { RULE_PRIORITY } from '../../../../mgmt/src/network/security/precedence.rules.ts'
import { hasPorts, normalProtocol } from '../../../../mgmt/src/network/security/protocols.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { entryIn } from '../../api/current.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { securityApi } from './security-api.ts'
import { entriesOf, SERVICES, serviceOf } from './security-view.ts'

type Props = {
  group: Tagged<SecurityGroup>
  direction: SecurityRule['direction']
  rule?: SecurityRule | undefined
  onClose: () => void
}

const CUSTOM = { tcp: 'Custom TCP', udp: 'Custom UDP', other: 'Other protocol' } as const
const SERVICE_OPTIONS = [
  ...Object.entries(CUSTOM).map(([value, label]) => ({ value, label })),
  ...SERVICES.map(({ name }) => ({ value: name, label: name })),
]
const ACTIONS = [
  { value: 'allow', label: 'Allow' },
  { value: 'deny', label: 'Deny' },
] as const
const PEER_OPTIONS = [
  { value: 'any', label: 'Anywhere' },
  { value: 'addresses', label: 'Addresses or subnets' },
  { value: 'self', label: 'Members of this group' },
]

/** `choice` is one of `PEER_OPTIONS`, or the id of a group. */
function peerOf(choice: string, cidrs: string[]): SecurityRule['peer'] {
  if (choice === 'any' || choice === 'self') return { type: choice }
  return choice === 'addresses' ? { type: choice, cidrs } : { type: 'group', securityGroupId: choice }
}
const choiceOf = (peer: SecurityRule['peer'], ownId: string) =>
  peer.type !== 'group' ? peer.type : peer.securityGroupId === ownId ? 'self' : peer.securityGroupId

function draftOf(group: SecurityGroup, rule: SecurityRule | undefined) {
  const service = rule ? (serviceOf(rule)?.name ?? (hasPorts(rule.protocol) ? rule.protocol : 'other')) : 'tcp'
  return {
    service,
    otherProtocol: service === 'other' ? (rule?.protocol ?? '') : '',
    ports: rule && hasPorts(rule.protocol) ? (rule.ports ?? 'all') : '',
    peer: rule ? choiceOf(rule.peer, group.id) : 'any',
    addresses: rule?.peer.type === 'addresses' ? rule.peer.cidrs.join(', ') : '',
    description: rule?.description ?? '',
    action: rule?.action ?? (group.config.mandatory && !rule ? 'deny' : 'allow'),
    priority: String(rule?.priority ?? ''),
    log: rule?.log ?? false,
  }
}
type Draft = ReturnType<typeof draftOf>

function serviceIn({ service, otherProtocol }: Draft) {
  const preset = SERVICES.find(({ name }) => name === service)
  const protocol =
    preset?.protocol ?? (service === 'other' ? (normalProtocol(otherProtocol) ?? otherProtocol) : service)
  return { preset, protocol }
}

function ruleOf(draft: Draft) {
  const { action, priority, ports, description, log } = draft
  const { preset, protocol } = serviceIn(draft)
  const peer = peerOf(draft.peer, entriesOf(draft.addresses))
  return {
    ...(action === 'deny' && { action }),
    ...(priority.trim() !== '' && { priority: Number(priority) }),
    protocol,
    ports: hasPorts(protocol) ? (preset?.ports ?? ports) : null,
    peer,
    description,
    log,
  }
}

/** Adds a rule to a group, or changes one. */
export function RuleDialog({ group, direction, rule, onClose }: Props) {
  const others = (useQuery(securityQueries.allGroups()).data ?? []).filter(
    each =>
      each.id !== group.id &&
      (projectIdOf(each) === projectIdOf(group) || (rule && choiceOf(rule.peer, group.id) === each.id)),
  )
  // After a lost response, Add replaces the rule that was stored.
  const [newId] = useState(() => crypto.randomUUID())
  const form = useForm({
    resource: group,
    read: securityApi.read,
    toDraft: group => draftOf(group, group.config.rules.find(({ id }) => id === rule?.id) ?? rule),
    save(draft, { current, ifMatch }) {
      const { rules } = current.config
      const next = { id: rule ? entryIn(rules, rule).id : newId, direction, ...ruleOf(draft) }
      const changed = rules.map(each => (each.id === next.id ? next : each))
      return securityApi.update(current, { rules: changed.includes(next) ? changed : [...rules, next] }, ifMatch)
    },
    refresh: [['security-groups']],
    onSuccess: onClose,
  })
  const { service, ports, peer: choice } = form.draft
  const { preset, protocol } = serviceIn(form.draft)
  // To the API, no ports mean all of them, which an empty field must not open by accident.
  const lacksPorts = hasPorts(protocol) && !preset && ports.trim() === ''
  return (
    <FormDialog
      title={`${rule ? 'Edit' : 'Add'} ${direction} rule`}
      action={rule ? 'Save' : 'Add'}
      submit={form}
      reason={lacksPorts ? 'Enter ports, or "all"' : null}
      onClose={onClose}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Action">
          <Select options={ACTIONS} {...form.field('action')} />
        </Field>
        <Field label="Priority" hint="The lowest number decides. In a tie, Deny wins.">
          <Input inputMode="numeric" placeholder={String(RULE_PRIORITY.default)} {...form.text('priority')} />
        </Field>
        <Field label="Service">
          <Select options={SERVICE_OPTIONS} {...form.field('service')} />
        </Field>
        {service === 'other' && (
          <Field label="Protocol" hint="Such as GRE, OSPF, or 103.">
            <Input mono {...form.text('otherProtocol')} />
          </Field>
        )}
        {hasPorts(protocol) && (
          <Field label={`${protocol.toUpperCase()} ports`} hint="Such as 443, 8000-8100, or all." name="ports">
            <Input
              mono
              value={preset?.ports ?? ports}
              onChange={event => form.change({ service: protocol, ports: event.target.value })}
            />
          </Field>
        )}
      </div>
      <Field label={direction === 'inbound' ? 'Source' : 'Destination'}>
        <Select
          options={[...PEER_OPTIONS, ...others.map(({ id, name }) => ({ value: id, label: `Members of ${name}` }))]}
          {...form.field('peer')}
        />
      </Field>
      {choice === 'addresses' && (
        <Field
          label="Addresses"
          hint="Such as 10.0.0.0/24, 192.0.2.7, 192.0.2.10-192.0.2.20, 2001:db8::/32."
          name="cidrs"
        >
          <Input mono {...form.text('addresses')} />
        </Field>
      )}
      <Field label="Description">
        <Input maxLength={200} {...form.text('description')} />
      </Field>
      <Checkbox label="Log the packets that it matches" {...form.toggle('log')} />
    </FormDialog>
  )
}
