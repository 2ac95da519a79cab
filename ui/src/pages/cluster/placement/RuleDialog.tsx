import type { Cluster, PlacementRule } from '../../../../../mgmt/api-types.ts'
import { zonesOf } from '../../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { runsVms } from '../../../../../mgmt/src/model/members/role.rules.ts'
import { closedToProjects } from '../../../../../mgmt/src/model/projects/tag-projects.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { TagProjectsField } from '../../vms/TagProjectsField.tsx'
import { RULE_TYPES } from './rule-labels.ts'
import { VmPicker } from './VmPicker.tsx'

type Config = PlacementRule['config']
type Props = { cluster: Cluster; rule?: PlacementRule | undefined; onClose: () => void }

const EMPTY: Config = { type: 'apart', strength: 'should', enabled: true, vmIds: [], tags: [], hostIds: [] }

function missing(name: string, { type, vmIds, tags, hostIds, zones = [] }: Config): string | null {
  if (name.trim() === '') return 'Enter a name first'
  if (vmIds.length + tags.length === 0) return 'Choose virtual machines or tags first'
  if (type === 'hosts') return hostIds.length + zones.length === 0 ? 'Choose a host first' : null
  return vmIds.length < 2 && tags.length === 0 ? 'Choose at least two virtual machines, or a tag' : null
}

/** Without what was chosen for another type. Fields for zones are only sent when they are in use. */
const forItsType = (config: Config): Config =>
  config.type === 'hosts'
    ? { ...config, ...(config.scope && { scope: 'host' }) }
    : { ...config, hostIds: [], ...(config.zones && { zones: [] }) }

const toggled = (list: readonly string[], item: string, isOn: boolean) =>
  isOn ? [...list, item] : list.filter(each => each !== item)

/** Creates or edits an affinity rule. */
export function RuleDialog({ cluster, rule, onClose }: Props) {
  const form = useForm({
    resource: rule,
    read: byId('/cluster/placement-rules/{id}'),
    toDraft: rule => ({ name: rule?.name ?? '', ...(rule?.config ?? EMPTY) }),
    create: ({ name, ...config }) => api('POST', '/cluster/placement-rules', { body: { name, ...forItsType(config) } }),
    save: ({ name, ...config }, { current, ifMatch }) =>
      api('PATCH', '/cluster/placement-rules/{id}', {
        params: { id: current.id },
        body: { name, ...forItsType(config) },
        ifMatch,
      }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  const { draft: config, change } = form
  const reason = missing(config.name, config)
  const { zones: chosenZones = [] } = config
  const zones = [...new Set([...zonesOf(cluster.members.filter(runsVms)), ...chosenZones])]
  return (
    <FormDialog
      onClose={onClose}
      title={rule === undefined ? 'Create affinity rule' : `Edit ${rule.name}`}
      action={rule === undefined ? 'Create' : 'Save'}
      reason={reason}
      submit={form}
    >
      <Field label="Name">
        <Input maxLength={80} {...form.text('name')} />
      </Field>
      <RadioCards
        label="Rule"
        columns={3}
        {...form.field('type')}
        cards={(['apart', 'together', 'hosts'] as const).map(value => ({ value, ...RULE_TYPES[value] }))}
      />
      {config.type !== 'hosts' && (zones.length > 0 || config.scope === 'zone') && (
        <Switch
          label="Apply to zones instead of hosts"
          hint={
            config.type === 'apart'
              ? 'Each VM runs in a different zone.'
              : 'All VMs run in the same zone, on any of its hosts.'
          }
          checked={config.scope === 'zone'}
          onChange={isOn => change({ scope: isOn ? 'zone' : 'host' })}
        />
      )}
      <VmPicker value={config.vmIds} onChange={ids => change({ vmIds: [...ids] })} />
      <Field label="Tags" hint="All virtual machines with any of these tags, including those tagged later.">
        <TagInput value={config.tags} onChange={tags => change({ tags: [...tags] })} />
      </Field>
      <TagProjectsField selection={rule ? config : closedToProjects(cluster.level.current, config)} onChange={change} />
      {config.type === 'hosts' && (
        <fieldset className="flex flex-col gap-1.5">
          <legend className="mb-1.5 text-sm font-medium">Hosts</legend>
          {zones.map(zone => (
            <Checkbox
              key={zone}
              label={`All hosts of ${zone}`}
              checked={chosenZones.includes(zone)}
              onChange={isOn => change({ zones: toggled(chosenZones, zone, isOn) })}
            />
          ))}
          {cluster.members
            .filter(member => runsVms(member) || config.hostIds.includes(member.id))
            .map(({ id, name }) => (
              <Checkbox
                key={id}
                label={name}
                checked={config.hostIds.includes(id)}
                onChange={isOn => change({ hostIds: toggled(config.hostIds, id, isOn) })}
              />
            ))}
        </fieldset>
      )}
      <RadioCards
        label="If no host satisfies the rule"
        {...form.field('strength')}
        cards={[
          { value: 'should', label: 'Run the VM anyway', description: 'The rule is then shown as violated.' },
          {
            value: 'must',
            label: 'Do not start or migrate the VM',
            description: 'The error says which rule prevents it.',
          },
        ]}
      />
      {rule !== undefined && <Switch label="Enable this rule" {...form.toggle('enabled')} />}
    </FormDialog>
  )
}
