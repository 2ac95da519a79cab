import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { SecurityGroup, SecurityRule } from '../../../../mgmt/api-types.ts'
import { cidrsOf } from '../../../../mgmt/src/network/security/address.rules.ts'
import { parsePorts } from '../../../../mgmt/src/network/security/ports.rules.ts'
import { RULE_PRIORITY } from '../../../../mgmt/src/network/security/precedence.rules.ts'
import { hasPorts, normalProtocol } from '../../../../mgmt/src/network/security/protocols.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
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

function cidrProblem(cidrs: readonly string[]): string | undefined {
  const wrong = cidrs.find(each => cidrsOf(each) === undefined)
  if (wrong !== undefined) return `${wrong} is neither an address nor a subnet.`
  return cidrs.length === 0 ? 'Enter an address or a subnet.' : undefined
}

function priorityProblem(priority: number): string | undefined {
  const { first, last } = RULE_PRIORITY
  return Number.isInteger(priority) && first <= priority && priority <= last
    ? undefined
    : `Enter a number from ${first} to ${last}.`
}

/** Adds a rule to a group, or changes one. */
export function RuleDialog({ group, direction, rule, onClose }: Props) {
  const others = (useQuery(securityQueries.groups()).data ?? []).filter(({ id }) => id !== group.id)
  const [service, setService] = useState(
    rule ? (serviceOf(rule)?.name ?? (hasPorts(rule.protocol) ? rule.protocol : 'other')) : 'tcp',
  )
  const [other, setOther] = useState(service === 'other' ? (rule?.protocol ?? '') : '')
  const [ports, setPorts] = useState(rule ? (rule.ports ?? 'all') : '')
  const [choice, setChoice] = useState(rule ? choiceOf(rule.peer, group.id) : 'any')
  const [addresses, setAddresses] = useState(rule?.peer.type === 'addresses' ? rule.peer.cidrs.join(', ') : '')
  const [description, setDescription] = useState(rule?.description ?? '')
  const [action, setAction] = useState(rule?.action ?? (group.config.mandatory && !rule ? 'deny' : 'allow'))
  const [priority, setPriority] = useState(String(rule?.priority ?? ''))
  const [log, setLog] = useState(rule?.log ?? false)
  const [isChecked, setChecked] = useState(false)

  const preset = SERVICES.find(({ name }) => name === service)
  const protocol = preset?.protocol ?? (service === 'other' ? (normalProtocol(other) ?? '') : service)
  // An empty field must not open all ports by accident.
  const parsed = preset ?? (ports.trim() === '' ? { problem: 'Enter ports, or "all".' } : parsePorts(ports))
  const problems = {
    priority: priority.trim() === '' ? undefined : priorityProblem(Number(priority)),
    protocol: protocol === '' ? 'Enter the name of a protocol, or its number from 1 to 255.' : undefined,
    ports: hasPorts(protocol) && 'problem' in parsed ? parsed.problem : undefined,
    addresses: choice === 'addresses' ? cidrProblem(entriesOf(addresses)) : undefined,
  }
  const save = useAction({
    title: 'Save the rule',
    run() {
      const peer = peerOf(choice, entriesOf(addresses))
      const next = {
        direction,
        ...(action === 'deny' && { action }),
        ...(priority.trim() !== '' && { priority: Number(priority) }),
        protocol,
        ports: hasPorts(protocol) ? (preset?.ports ?? ports) : null,
        peer,
        description,
        log,
      }
      const { rules } = group.config
      const changed = rules.map(each => (each.id === rule?.id ? { ...next, id: each.id } : each))
      return securityApi.update(group, { rules: rule ? changed : [...rules, next] })
    },
    refresh: [['security-groups']],
    onSuccess: onClose,
    quiet: true,
  })
  const send = () => {
    setChecked(true)
    if (!Object.values(problems).some(Boolean)) save.mutate()
  }
  return (
    <FormDialog
      title={`${rule ? 'Edit' : 'Add'} ${direction} rule`}
      action={rule ? 'Save' : 'Add'}
      submit={save}
      onSubmit={send}
      onClose={onClose}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Action">
          <Select options={ACTIONS} value={action} onChange={setAction} />
        </Field>
        <Field
          label="Priority"
          hint="The lowest number decides. In a tie, Deny wins."
          error={isChecked && problems.priority}
        >
          <Input
            inputMode="numeric"
            placeholder={String(RULE_PRIORITY.default)}
            value={priority}
            onChange={event => setPriority(event.target.value)}
          />
        </Field>
        <Field label="Service">
          <Select options={SERVICE_OPTIONS} value={service} onChange={setService} />
        </Field>
        {service === 'other' && (
          <Field label="Protocol" hint="Such as GRE, OSPF, or 103." error={isChecked && problems.protocol}>
            <Input mono value={other} onChange={event => setOther(event.target.value)} />
          </Field>
        )}
        {hasPorts(protocol) && (
          <Field
            label={`${protocol.toUpperCase()} ports`}
            hint="Such as 443, 8000-8100, or all."
            error={isChecked && problems.ports}
          >
            <Input
              mono
              value={preset?.ports ?? ports}
              onChange={event => {
                setService(protocol)
                setPorts(event.target.value)
              }}
            />
          </Field>
        )}
      </div>
      <Field label={direction === 'inbound' ? 'Source' : 'Destination'}>
        <Select
          options={[...PEER_OPTIONS, ...others.map(({ id, name }) => ({ value: id, label: `Members of ${name}` }))]}
          value={choice}
          onChange={setChoice}
        />
      </Field>
      {choice === 'addresses' && (
        <Field
          label="Addresses"
          hint="Such as 10.0.0.0/24, 192.0.2.7, 192.0.2.10-192.0.2.20, 2001:db8::/32."
          error={isChecked && problems.addresses}
        >
          <Input mono value={addresses} onChange={event => setAddresses(event.target.value)} />
        </Field>
      )}
      <Field label="Description">
        <Input value={description} maxLength={200} onChange={event => setDescription(event.target.value)} />
      </Field>
      <Checkbox label="Log the packets that it matches" checked={log} onChange={setLog} />
    </FormDialog>
  )
}
