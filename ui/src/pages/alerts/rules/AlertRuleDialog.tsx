import { useQuery } from '@tanstack/react-query'
import type { AlertRule } from '../../../../../mgmt/api-types.ts'
import { METRICS, metricsOf } from '../../../../../mgmt/src/monitoring/insights/metrics.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { queries } from '../../../api/queries.ts'
import { SEVERITIES } from '../../../components/alerts/severities.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { VmPicker } from '../../cluster/placement/VmPicker.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { TagProjectsField } from '../../vms/TagProjectsField.tsx'
import { ItemDialog } from '../ItemDialog.tsx'
import { ResourceChecks } from '../ResourceChecks.tsx'

type Config = AlertRule['config']

const EVERYTHING = { hostIds: [], vmIds: [], poolIds: [], tags: [] }
const NEW: Config = {
  enabled: true,
  severity: 'warning',
  target: 'vms',
  metric: 'cpuPercent',
  comparison: 'above',
  threshold: 90,
  minutes: 5,
  description: '',
  ...EVERYTHING,
}
const TARGETS = [
  { value: 'vms', label: 'Virtual machines' },
  { value: 'hosts', label: 'Hosts' },
  { value: 'pools', label: 'Storage pools' },
] as const
const COMPARISONS = [
  { value: 'above', label: 'Above' },
  { value: 'below', label: 'Below' },
] as const

/** Those of which too little is the problem. */
const FALLING: readonly Config['metric'][] = ['freeBytes', 'untilFullDays']

function draftOf(rule: AlertRule | undefined) {
  const { name = '', config = NEW } = rule ?? {}
  return {
    name,
    ...config,
    threshold: String(config.threshold / METRICS[config.metric].factor),
    minutes: String(config.minutes),
  }
}

const bodyOf = (draft: ReturnType<typeof draftOf>) => ({
  ...draft,
  threshold: Number(draft.threshold) * METRICS[draft.metric].factor,
  minutes: Number(draft.minutes),
})

export function AlertRuleDialog({ rule, onClose }: { rule?: AlertRule; onClose: () => void }) {
  const form = useForm({
    resource: rule,
    read: byId('/alert-rules/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/alert-rules', { body: bodyOf(draft) }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/alert-rules/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    refresh: [['alert-rules']],
    onSuccess: onClose,
  })
  const { draft: config, change } = form
  const { name, target, metric, threshold } = config
  const { unit } = METRICS[metric]
  const [hosts, pools] = [useQuery(queries.hosts()).data, useQuery(queries.pools()).data]
  const changeTarget = (next: Config['target']) => {
    const offered = metricsOf(next)
    change({ target: next, metric: offered.includes(metric) ? metric : (offered[0] ?? metric), ...EVERYTHING })
  }
  const { errors } = form
  const missing = name.trim() === '' || threshold === '' ? 'Enter a name and a threshold first' : null
  return (
    <ItemDialog noun="alert rule" editedName={rule?.name} missing={missing} save={form} onClose={onClose}>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Name" error={errors.name}>
          <Input maxLength={80} {...form.text('name')} />
        </Field>
        <Field label="Severity">
          <Select
            {...form.field('severity')}
            options={(['info', 'warning', 'critical'] as const).map(value => ({
              value,
              label: SEVERITIES[value].label,
            }))}
          />
        </Field>
        <Field label="Applies to" hint="All of them, unless you select some below.">
          <Select value={target} options={TARGETS} onChange={changeTarget} />
        </Field>
        <Field label="Metric">
          <Select
            value={metric}
            onChange={next => change({ metric: next, comparison: FALLING.includes(next) ? 'below' : 'above' })}
            options={metricsOf(target).map(value => ({ value, label: METRICS[value].label }))}
          />
        </Field>
      </div>
      <div className="grid gap-4 sm:grid-cols-3">
        <Field label="Condition" error={errors.comparison}>
          <Select options={COMPARISONS} {...form.field('comparison')} />
        </Field>
        <Field label="Threshold" error={errors.threshold}>
          <Input type="number" min={0} step="any" suffix={unit} {...form.text('threshold')} />
        </Field>
        <Field label="Duration" error={errors.minutes}>
          <Input type="number" min={0} max={1440} suffix="min" {...form.text('minutes')} />
        </Field>
      </div>
      {target === 'hosts' && <ResourceChecks legend="Hosts" items={hosts} {...form.field('hostIds')} />}
      {target === 'pools' && <ResourceChecks legend="Storage pools" items={pools} {...form.field('poolIds')} />}
      {target === 'vms' && (
        <>
          <VmPicker value={config.vmIds} onChange={ids => change({ vmIds: [...ids] })} />
          <Field label="Tags" hint="All virtual machines with any of these tags, including those tagged later.">
            <TagInput value={config.tags} onChange={tags => change({ tags: [...tags] })} />
          </Field>
          <TagProjectsField selection={config} onChange={change} />
        </>
      )}
      <Field label="Description" hint="Optional. Shown in the alert, for example to say what to do.">
        <Input maxLength={400} {...form.text('description')} />
      </Field>
      {rule && <Switch label="Enable this rule" {...form.toggle('enabled')} />}
    </ItemDialog>
  )
}
