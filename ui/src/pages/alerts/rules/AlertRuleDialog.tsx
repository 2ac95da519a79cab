import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { AlertRule } from '../../../../../mgmt/api-types.ts'
import { METRICS, metricsOf } from '../../../../../mgmt/src/insights/metrics.rules.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { SEVERITIES } from '../../../components/alerts/severities.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { VmPicker } from '../../cluster/placement/VmPicker.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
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

export function AlertRuleDialog({ rule, onClose }: { rule?: AlertRule; onClose: () => void }) {
  const [name, setName] = useState(rule?.name ?? '')
  const [config, setConfig] = useState(rule?.config ?? NEW)
  const { target, metric } = config
  const { unit, factor } = METRICS[metric]
  const [threshold, setThreshold] = useState(String(config.threshold / factor))
  const [minutes, setMinutes] = useState(String(config.minutes))
  const [hosts, pools] = [useQuery(queries.hosts()).data, useQuery(queries.pools()).data]
  const change = (part: Partial<Config>) => setConfig(before => ({ ...before, ...part }))
  const changeTarget = (next: Config['target']) => {
    const offered = metricsOf(next)
    change({ target: next, metric: offered.includes(metric) ? metric : (offered[0] ?? metric), ...EVERYTHING })
  }
  const edit = useGuardedEdit('alert-rules', rule)
  const save = useAction({
    title: 'Save the rule',
    quiet: true,
    run: () => {
      const body = { name, ...config, threshold: Number(threshold) * factor, minutes: Number(minutes) }
      return rule === undefined
        ? api('POST', '/alert-rules', { body })
        : edit(body, ifMatch => api('PATCH', '/alert-rules/{id}', { params: { id: rule.id }, body, ifMatch }))
    },
    refresh: [['alert-rules']],
    onSuccess: onClose,
  })
  const errors = fieldErrors(save.error)
  const missing = name.trim() === '' || threshold === '' ? 'Enter a name and a threshold first' : null
  return (
    <ItemDialog noun="alert rule" editedName={rule?.name} missing={missing} save={save} onClose={onClose}>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Name" error={errors.name}>
          <Input value={name} maxLength={80} onChange={event => setName(event.target.value)} />
        </Field>
        <Field label="Severity">
          <Select
            value={config.severity}
            onChange={severity => change({ severity })}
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
          <Select value={config.comparison} options={COMPARISONS} onChange={comparison => change({ comparison })} />
        </Field>
        <Field label="Threshold" error={errors.threshold}>
          <Input
            type="number"
            min={0}
            step="any"
            suffix={unit}
            value={threshold}
            onChange={event => setThreshold(event.target.value)}
          />
        </Field>
        <Field label="Duration" error={errors.minutes}>
          <Input
            type="number"
            min={0}
            max={1440}
            suffix="min"
            value={minutes}
            onChange={event => setMinutes(event.target.value)}
          />
        </Field>
      </div>
      {target === 'hosts' && (
        <ResourceChecks legend="Hosts" items={hosts} value={config.hostIds} onChange={hostIds => change({ hostIds })} />
      )}
      {target === 'pools' && (
        <ResourceChecks
          legend="Storage pools"
          items={pools}
          value={config.poolIds}
          onChange={poolIds => change({ poolIds })}
        />
      )}
      {target === 'vms' && (
        <>
          <VmPicker value={config.vmIds} onChange={ids => change({ vmIds: [...ids] })} />
          <Field label="Tags" hint="All virtual machines with any of these tags, including those tagged later.">
            <TagInput value={config.tags} onChange={tags => change({ tags: [...tags] })} />
          </Field>
        </>
      )}
      <Field label="Description" hint="Optional. Shown in the alert, for example to say what to do.">
        <Input
          value={config.description}
          maxLength={400}
          onChange={event => change({ description: event.target.value })}
        />
      </Field>
      {rule && <Switch label="Enable this rule" checked={config.enabled} onChange={enabled => change({ enabled })} />}
    </ItemDialog>
  )
}
