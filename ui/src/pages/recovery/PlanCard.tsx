import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { RecoveryPlan, RecoveryPlanVm, StandbyVm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { Ago } from '../../components/Ago.tsx'
import { TextLink } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../ui/Menu.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { EditPlan } from './EditPlan.tsx'
import { PlanPreview } from './PlanPreview.tsx'
import { RUN_STATUS, RUN_TYPES, VM_STATUS } from './plan-labels.ts'
import { PLAN_KEYS } from './plan-queries.ts'
import { FailOverPlan, ReversePlan, TestPlan, UndoPlan } from './RunDialogs.tsx'
import { RunReports } from './RunReports.tsx'

function LastRuns({ state: { lastRun, lastTest } }: Pick<RecoveryPlan, 'state'>) {
  const runs = [lastRun, lastRun?.type === 'test' ? null : lastTest].filter(run => run !== null)
  return (
    <div className="flex flex-wrap gap-x-6 gap-y-1 border-t border-line px-4 py-2 text-ink-2">
      {runs.map(({ id, type, status, startedAt }) => (
        <span key={id} className="flex items-center gap-2">
          {RUN_TYPES[type]}: <StateBadge {...RUN_STATUS[status]} /> <Ago at={startedAt} />
        </span>
      ))}
      {lastTest === null && <span>This plan has never been tested.</span>}
    </div>
  )
}

const cellsOf = ({ group, name, vmId, status, problem, stateTime }: RecoveryPlanVm) => [
  group,
  vmId === null ? (
    name
  ) : (
    <TextLink key="name" href={paths.vm(vmId)}>
      {name}
    </TextLink>
  ),
  problem === undefined ? (
    <StateBadge key="status" {...VM_STATUS[status]} />
  ) : (
    <div key="status">
      <StateBadge tone="bad" label="Not ready" />
      <p className="max-w-xl whitespace-normal text-ink-2">{problem}</p>
    </div>
  ),
  status === 'ready' && stateTime !== null && <Ago key="time" at={stateTime} />,
]

export function PlanCard({ plan, standbys }: { plan: RecoveryPlan; standbys: readonly StandbyVm[] }) {
  const { id, name, state } = plan
  const denied = useDenied('backups:write')
  const [dialog, setDialog] = useState<'edit' | 'preview' | 'test' | 'fail-over' | 'reverse' | 'undo' | 'reports'>()
  const close = () => setDialog(undefined)
  const run = { plan, onClose: close, onStarted: () => setDialog('reports') }
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/recovery-plans/{id}', { params: { id }, ifMatch: '*' }),
    refresh: PLAN_KEYS,
  })
  const askToRemove = async () => {
    const message = 'Its reports are deleted. Its VMs and standby VMs are not affected.'
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete' })) remove.mutate()
  }
  const busy = state.lastRun?.endedAt === null ? 'The plan is running' : null
  // Deleting the plan ends a test.
  const whyKept = state.lastRun?.type === 'test' ? null : busy
  const notReady = state.vms.some(vm => vm.status === 'ready') ? null : 'None of its standby VMs is ready'
  const canReverse = state.vms.some(vm => vm.siteId !== null && ['failed-over', 'reversed'].includes(vm.status))
  const canUndo = state.vms.some(vm => vm.siteId !== null && ['failed-over', 'failed-back'].includes(vm.status))
  const actions = (
    <span className="flex flex-wrap gap-1">
      <Button size="sm" disabledReason={state.lastRun ? null : 'It has not run yet'} onClick={run.onStarted}>
        Reports
      </Button>
      <Button size="sm" disabledReason={notReady} onClick={() => setDialog('preview')}>
        Preview
      </Button>
      <Button size="sm" disabledReason={denied ?? busy ?? notReady} onClick={() => setDialog('test')}>
        Test…
      </Button>
      <Button size="sm" disabledReason={denied} onClick={() => setDialog('fail-over')}>
        Fail over…
      </Button>
      {canReverse && (
        <Button size="sm" disabledReason={denied ?? busy} onClick={() => setDialog('reverse')}>
          Reverse replication…
        </Button>
      )}
      {canUndo && (
        <Button size="sm" disabledReason={denied ?? busy} onClick={() => setDialog('undo')}>
          Undo failover…
        </Button>
      )}
      <Menu trigger={<IconButton size="sm" label={`Actions for ${name}`} icon={<Ellipsis />} />}>
        <MenuItem disabledReason={denied} onSelect={() => setDialog('edit')}>
          Edit…
        </MenuItem>
        <MenuItem danger disabledReason={denied ?? whyKept} onSelect={() => void askToRemove()}>
          Delete…
        </MenuItem>
      </Menu>
    </span>
  )
  return (
    <Card title={name} actions={actions} padded={false}>
      <SimpleTable
        label={`VMs of ${name}`}
        head={['Group', 'Name', 'Status', 'Recovery point']}
        empty="No VMs."
        rows={state.vms.map(vm => ({ key: vm.id, cells: cellsOf(vm) }))}
      />
      <LastRuns state={state} />
      {dialog === 'edit' && <EditPlan plan={plan} standbys={standbys} onClose={close} />}
      {dialog === 'preview' && <PlanPreview plan={plan} onClose={close} />}
      {dialog === 'test' && <TestPlan {...run} />}
      {dialog === 'fail-over' && <FailOverPlan {...run} />}
      {dialog === 'reverse' && <ReversePlan {...run} />}
      {dialog === 'undo' && <UndoPlan {...run} />}
      {dialog === 'reports' && <RunReports plan={plan} onClose={close} />}
    </Card>
  )
}
