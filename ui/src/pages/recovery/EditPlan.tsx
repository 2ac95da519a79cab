import { useQuery } from '@tanstack/react-query'
import { ArrowUp, Plus, Trash2 } from 'lucide-react'
import type { RecoveryPlan, StandbyVm } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Input } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { Select } from '../../ui/Select.tsx'
import { nameIn } from '../../util/name-in.ts'
import { byName } from '../../util/sort.ts'
import { optionOf } from '../backups/backup-labels.ts'
import { NumberField, Section } from '../backups/FormDialog.tsx'
import { AddressFields, addressProblems, TenancyFields } from './MappingFields.tsx'
import { PLAN_KEYS } from './plan-queries.ts'

type Group = RecoveryPlan['config']['groups'][number] & { key: number }
type Mapping = RecoveryPlan['config']['networkMappings'][number]
type Editing<T> = { value: readonly T[]; standbys: readonly StandbyVm[]; onChange: (value: T[]) => void }

const EMPTY_GROUP = { standbyVmIds: [], waitForAgents: true, delaySeconds: 0 }
const NO_ADAPTER = 'none'

function Groups({ value, standbys, onChange, plan }: Editing<Group> & { plan: RecoveryPlan | undefined }) {
  const known = [...standbys, ...(plan?.state.vms ?? [])]
  const free = standbys.filter(({ id }) => !value.some(group => group.standbyVmIds.includes(id)))
  const add = () => onChange([...value, { ...EMPTY_GROUP, key: Math.max(...value.map(({ key }) => key)) + 1 }])
  const cardOf = (group: Group, at: number) => {
    const change = (part: Partial<Group>) => onChange(value.with(at, { ...group, ...part }))
    const others = value.toSpliced(at, 1)
    const actions = (
      <span className="flex gap-1">
        {at > 0 && (
          <IconButton
            size="sm"
            label="Start earlier"
            icon={<ArrowUp />}
            onClick={() => onChange(others.toSpliced(at - 1, 0, group))}
          />
        )}
        {others.length > 0 && (
          <IconButton size="sm" label="Remove group" icon={<Trash2 />} onClick={() => onChange(others)} />
        )}
      </span>
    )
    return (
      <Card key={group.key} title={`Group ${at + 1}`} actions={actions}>
        <div className="grid gap-4 sm:grid-cols-2">
          <MultiPicker
            label="Standby VMs"
            nouns={['a standby VM', 'standby VMs']}
            items={free.toSorted(byName).map(optionOf)}
            nameOf={id => nameIn(known, id)}
            value={group.standbyVmIds}
            onChange={standbyVmIds => change({ standbyVmIds })}
          />
          {at < value.length - 1 && (
            <div className="flex flex-col gap-3">
              <NumberField
                label="Delay before the next group"
                suffix="seconds"
                min={0}
                max={3600}
                value={group.delaySeconds || null}
                onChange={seconds => change({ delaySeconds: seconds ?? 0 })}
              />
              <Checkbox
                label="Wait for guest agents"
                checked={group.waitForAgents}
                onChange={waitForAgents => change({ waitForAgents })}
              />
            </div>
          )}
        </div>
      </Card>
    )
  }
  return (
    <>
      {value.map(cardOf)}
      <div>
        <Button size="sm" icon={<Plus />} onClick={add}>
          Add group
        </Button>
      </div>
    </>
  )
}

function Networks({ value, standbys, onChange }: Editing<Mapping>) {
  const networks = (useQuery(queries.allNetworks()).data ?? []).map(optionOf)
  const sources = new Map(
    [...value, ...standbys.flatMap(({ state }) => state.networks)].map(each => [each.from, each.networkId]),
  )
  const rowOf = (from: string) => {
    const mapping = value.find(each => each.from === from)
    const others = value.filter(each => each !== mapping)
    const networkId = sources.get(from) ?? null
    const change = (part: Partial<Mapping>) =>
      onChange([...others, { from, networkId, testNetworkId: null, ...mapping, ...part }])
    // The mapping that a test network is stored in would omit the adapters.
    const hasNetwork = (mapping ?? { networkId }).networkId !== null
    const automatic = { value: '', label: mapping || networkId ? 'As each standby VM specifies' : 'Choose a network' }
    return (
      <div key={from} className="grid gap-4 sm:grid-cols-2">
        <Field label={`${from} after a failover`}>
          <Select
            options={[automatic, ...networks, { value: NO_ADAPTER, label: 'Omit these adapters' }]}
            value={mapping ? (mapping.networkId ?? NO_ADAPTER) : ''}
            onChange={id => (id === '' ? onChange(others) : change({ networkId: id === NO_ADAPTER ? null : id }))}
          />
        </Field>
        <Field label={`${from} during a test`}>
          <Select
            disabled={!hasNetwork}
            options={[{ value: '', label: 'Temporary isolated network' }, ...networks]}
            value={mapping?.testNetworkId ?? ''}
            onChange={id => change({ testNetworkId: id || null })}
          />
        </Field>
        {hasNetwork && (
          <AddressFields from={from} value={mapping?.addresses} onChange={addresses => change({ addresses })} />
        )}
      </div>
    )
  }
  return sources.size > 0 && <Section title="Networks">{[...sources.keys()].sort().map(rowOf)}</Section>
}

type Props = { plan?: RecoveryPlan; standbys: readonly StandbyVm[]; onClose: () => void }

const draftOf = (plan: RecoveryPlan | undefined) => ({
  name: plan?.name ?? '',
  groups: (plan?.config.groups ?? [EMPTY_GROUP]).map((group, key): Group => ({ ...group, key })),
  networkMappings: plan?.config.networkMappings ?? [],
  projectMappings: plan?.config.projectMappings,
  securityGroupMappings: plan?.config.securityGroupMappings,
})

const bodyOf = (draft: ReturnType<typeof draftOf>) => ({
  ...draft,
  groups: draft.groups.filter(group => group.standbyVmIds.length > 0).map(({ key: _, ...group }) => group),
})

export function EditPlan({ plan, standbys, onClose }: Props) {
  const form = useForm({
    resource: plan,
    read: byId('/recovery-plans/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/recovery-plans', { body: bodyOf(draft) }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/recovery-plans/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    refresh: PLAN_KEYS,
    onSuccess: onClose,
  })
  const { name, groups, networkMappings } = form.draft
  const memberIds = groups.flatMap(group => group.standbyVmIds)
  const members = standbys.filter(({ id }) => memberIds.includes(id))
  const [unmapped] = members.flatMap(({ config, state }) =>
    state.networks.filter(
      ({ from, networkId }) =>
        networkId === null && ![...networkMappings, ...config.networkMappings].some(each => each.from === from),
    ),
  )
  const [addressIssue] = networkMappings.flatMap(({ addresses }) =>
    addresses ? Object.values(addressProblems(addresses)) : [],
  )
  const title = plan ? `Edit ${plan.name}` : 'Create recovery plan'
  const nameIssue = nameProblem(name)
  return (
    <FormDialog
      title={title}
      description="The groups start one after another, and the VMs of a group together."
      size="lg"
      action={plan ? 'Save' : 'Create'}
      reason={
        nameIssue ??
        addressIssue ??
        (memberIds.length === 0 ? 'Add a standby VM' : unmapped && `Choose a network for ${unmapped.from}`)
      }
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" error={name === '' ? null : nameIssue}>
        <Input value={name} onChange={event => form.change({ name: event.target.value.trim() })} />
      </Field>
      <Groups standbys={standbys} plan={plan} {...form.field('groups')} />
      <Networks standbys={members} {...form.field('networkMappings')} />
      <TenancyFields value={form.draft} previews={members.map(({ state }) => state.preview)} onChange={form.change} />
    </FormDialog>
  )
}
