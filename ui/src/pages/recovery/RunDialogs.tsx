import { useState } from 'react'
import type { RecoveryPlan, RecoveryPlanVm } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { TypedPhrase } from '../../ui/TypedPhrase.tsx'
import { formatDateTime } from '../../util/time.ts'
import { plural } from '../../util/units.ts'
import { NumberField, Section } from '../backups/FormDialog.tsx'
import { usePointPicker } from '../backups/standby/PointPicker.tsx'
import { useReversal, useUndo } from './failback-fields.tsx'
import { VM_STATUS } from './plan-labels.ts'
import { PLAN_KEYS } from './plan-queries.ts'
import { DEFAULT_SHUTDOWN, ShutdownFields } from './ShutdownFields.tsx'

type Props = { plan: RecoveryPlan; onStarted: () => void; onClose: () => void }

const NOT_A_REPLICA = 'not replicated from another site'

const unless = ({ status }: RecoveryPlanVm, ...allowed: RecoveryPlanVm['status'][]) =>
  allowed.includes(status) ? null : VM_STATUS[status].label.toLowerCase()

/** The VMs that take part in a run: at first, all that can. */
function useSelection({ state }: RecoveryPlan, whyNot: (vm: RecoveryPlanVm) => string | null) {
  const [cleared, setCleared] = useState<string[]>([])
  const { able = [], unable = [] } = Object.groupBy(state.vms, vm => (whyNot(vm) === null ? 'able' : 'unable'))
  const vms = able.filter(({ id }) => !cleared.includes(id))
  const field = (
    <Section title="Virtual machines">
      <div className="grid max-h-48 gap-2 overflow-y-auto p-0.5 sm:grid-cols-2">
        {able.map(({ id, name }) => (
          <Checkbox
            key={id}
            label={name}
            checked={!cleared.includes(id)}
            onChange={isOn => setCleared(isOn ? cleared.filter(each => each !== id) : [...cleared, id])}
          />
        ))}
      </div>
      {vms.some(vm => vm.problem) && (
        <Notice tone="warn" title="Not ready">
          {vms.map(({ id, name, problem }) => problem && <p key={id}>{`${name}: ${problem}`}</p>)}
        </Notice>
      )}
      {unable.length > 0 && (
        <Notice tone="warn" title="Left out">
          {unable.map(vm => `${vm.name} (${whyNot(vm)})`).join(', ')}
        </Notice>
      )}
    </Section>
  )
  return { vms, ids: vms.map(({ id }) => id), field, reason: vms.length === 0 ? 'Select a VM' : null }
}

export function TestPlan({ plan, onStarted, onClose }: Props) {
  const { ids, field, reason } = useSelection(plan, vm => unless(vm, 'ready'))
  const [minutes, setMinutes] = useState<number | null>(30)
  const [bootSeconds, setBootSeconds] = useState<number | null>(60)
  const point = usePointPicker(ids)
  const body = { vms: ids, ...point.choice, minutes: minutes ?? 0, bootSeconds: bootSeconds ?? undefined }
  const title = `Test ${plan.name}`
  const run = () => api('POST', '/recovery-plans/{id}/actions/test', { params: { id: plan.id }, body })
  const test = useAction({ title, quiet: true, run, refresh: PLAN_KEYS, onSuccess: onStarted })
  return (
    <FormDialog
      title={title}
      description="Temporary copies start in isolated networks. The source VMs and their replication continue."
      action="Start test"
      reason={reason ?? point.reason}
      submit={test}
      onClose={onClose}
    >
      <NumberField
        label="Keep the test VMs for"
        hint="You can end the test earlier. With 0, it ends when the report is complete."
        suffix="minutes"
        min={0}
        max={1440}
        value={minutes}
        onChange={setMinutes}
      />
      <NumberField
        label="Screenshot after"
        hint="For VMs without a guest agent."
        suffix="seconds"
        max={600}
        value={bootSeconds}
        onChange={setBootSeconds}
      />
      {field}
      {point.field}
    </FormDialog>
  )
}

const FAILOVER_TYPES = [
  { value: 'planned', label: 'Planned', description: 'Shuts the source VMs down first, and loses no data.' },
  { value: 'unplanned', label: 'Unplanned', description: 'For a lost site. Starts from the data that is here.' },
] as const

export function FailOverPlan({ plan, onStarted, onClose }: Props) {
  const [type, setType] = useState<'planned' | 'unplanned'>('planned')
  const [shutdown, setShutdown] = useState(DEFAULT_SHUTDOWN)
  const [typed, setTyped] = useState('')
  const isPlanned = type === 'planned'
  const { vms, ids, field, reason } = useSelection(
    plan,
    vm => unless(vm, 'ready', 'failed-over') ?? (isPlanned && vm.siteId === null ? NOT_A_REPLICA : null),
  )
  const waiting = vms.filter(({ status }) => status === 'ready')
  const point = usePointPicker(isPlanned ? [] : waiting.map(({ id }) => id), { canKeep: true })
  const [oldest] = [...waiting.flatMap(vm => vm.stateTime ?? []), ...(point.choice.at ? [point.choice.at] : [])].sort()
  const body = { type, vms: ids, ...point.choice, ...(isPlanned && shutdown) }
  const title = `Fail over ${plan.name}`
  const run = () => api('POST', '/recovery-plans/{id}/actions/fail-over', { params: { id: plan.id }, body })
  const failOver = useAction({ title, quiet: true, run, refresh: PLAN_KEYS, onSuccess: onStarted })
  return (
    <FormDialog
      title={title}
      action={`${isPlanned ? 'Shut down and fail' : 'Fail'} over ${plural(vms.length, 'VM')}`}
      danger
      reason={reason ?? point.reason ?? (isPlanned || typed === plan.name ? null : `Type ${plan.name} to confirm`)}
      submit={failOver}
      onClose={onClose}
    >
      <RadioCards label="Type" columns={2} cards={FAILOVER_TYPES} value={type} onChange={setType} />
      {isPlanned && <ShutdownFields value={shutdown} onChange={setShutdown} />}
      {field}
      {point.field}
      {!isPlanned && oldest && (
        <Notice tone="warn" title={`Changes since ${formatDateTime(oldest)} may be lost`}>
          Make sure that the source VMs are off or cut off from their clients. A site that does not respond may still be
          running them, with the same MAC and IP addresses.
        </Notice>
      )}
      {!isPlanned && <TypedPhrase ref={null} phrase={plan.name} typed={typed} onChange={setTyped} />}
    </FormDialog>
  )
}

export function ReversePlan({ plan, onStarted, onClose }: Props) {
  const { ids, field, reason } = useSelection(plan, vm =>
    vm.siteId === null ? NOT_A_REPLICA : unless(vm, 'failed-over', 'reversed'),
  )
  const { body, fields, dialog } = useReversal(plan.name)
  const run = () =>
    api('POST', '/recovery-plans/{id}/actions/reverse', { params: { id: plan.id }, body: { ...body, vms: ids } })
  const reverse = useAction({ title: dialog.title, quiet: true, run, refresh: PLAN_KEYS, onSuccess: onStarted })
  return (
    <FormDialog {...dialog} reason={reason} submit={reverse} onClose={onClose}>
      {fields}
      {field}
    </FormDialog>
  )
}

export function UndoPlan({ plan, onStarted, onClose }: Props) {
  const { ids, field, reason } = useSelection(plan, vm =>
    vm.siteId === null ? NOT_A_REPLICA : unless(vm, 'failed-over', 'failed-back'),
  )
  const { body, fields, dialog } = useUndo(plan.name)
  const run = () =>
    api('POST', '/recovery-plans/{id}/actions/undo-failover', { params: { id: plan.id }, body: { ...body, vms: ids } })
  const undo = useAction({ title: dialog.title, quiet: true, run, refresh: PLAN_KEYS, onSuccess: onStarted })
  return (
    <FormDialog {...dialog} reason={reason ?? dialog.reason} submit={undo} onClose={onClose}>
      {field}
      {fields}
    </FormDialog>
  )
}
