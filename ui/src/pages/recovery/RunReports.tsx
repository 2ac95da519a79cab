import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { formatDuration } from '../../../../automation/commands/text.ts'
import type { RecoveryPlan, RecoveryRun, RecoveryRunVm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, apiUrl } from '../../api/client.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { TaskProgress } from '../../components/TaskProgress.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { RUN_STATUS, RUN_TYPES } from './plan-labels.ts'
import { PLAN_KEYS, planQueries } from './plan-queries.ts'

type OfRun = { planId: string; run: RecoveryRun }

/** The worst times among these VMs. */
function Times({ vms }: { vms: readonly RecoveryRunVm[] }) {
  const started = vms.filter(vm => vm.recoverySeconds !== null)
  if (started.length === 0) return null
  const worst = (key: 'recoverySeconds' | 'recoveryPointSeconds') =>
    formatDuration(Math.max(...started.map(vm => vm[key] ?? 0)))
  return (
    <span className="text-ink-2">
      Recovery time (RTO): {worst('recoverySeconds')} · Age of the data (RPO): {worst('recoveryPointSeconds')}
    </span>
  )
}

function VmResult({ planId, run, vm }: OfRun & { vm: RecoveryRunVm }) {
  const maySee = !useDenied('vms:console')
  const src = apiUrl('/recovery-plans/{id}/screenshot', {
    params: { id: planId },
    query: { run: run.number, vm: vm.id },
  })
  const isDeleted = run.type === 'test' && run.endedAt !== null
  return (
    <li className="flex flex-wrap items-start gap-4 border-t border-line py-3">
      <div className="flex min-w-56 flex-1 flex-col items-start gap-1">
        <span className="flex flex-wrap items-center gap-3">
          <span className="font-medium">{vm.name}</span>
          <span className="text-ink-2">Group {vm.group}</span>
          <StateBadge {...RUN_STATUS[vm.status]} />
        </span>
        <span>{vm.message}</span>
        {vm.notes && <span className="text-ink-2">{vm.notes}</span>}
        <Times vms={[vm]} />
        {vm.vmId !== null && !isDeleted && <TextLink href={paths.vmConsole(vm.vmId)}>Open console</TextLink>}
      </div>
      {maySee && vm.hasScreenshot && (
        <a href={src} target="_blank" rel="noreferrer">
          <img src={src} alt={`Screen of ${vm.name}`} loading="lazy" className="w-56 rounded border border-line" />
        </a>
      )}
    </li>
  )
}

function Report({ planId, run }: OfRun) {
  const denied = useDenied('backups:write')
  const endTest = useAction({
    title: 'End the test',
    run: () => api('POST', '/recovery-plans/{id}/actions/end-test', { params: { id: planId } }),
    refresh: PLAN_KEYS,
  })
  return (
    <>
      {run.status === 'running' && run.taskId !== null ? (
        <TaskProgress taskId={run.taskId} label={RUN_TYPES[run.type]} />
      ) : (
        <div className="flex flex-wrap items-center gap-3">
          <StateBadge {...RUN_STATUS[run.status]} />
          <Times vms={run.vms} />
          {run.status === 'testing' && (
            <Button size="sm" busy={endTest.isPending} disabledReason={denied} onClick={() => endTest.mutate()}>
              End test
            </Button>
          )}
        </div>
      )}
      {run.error && <Notice tone="bad">{run.error}</Notice>}
      <ul>
        {run.vms.map(vm => (
          <VmResult key={vm.id} planId={planId} run={run} vm={vm} />
        ))}
      </ul>
    </>
  )
}

const optionOf = ({ id, number, type, startedAt, requestor }: RecoveryRun) => ({
  value: id,
  label: `${number}. ${RUN_TYPES[type]}, ${formatDateTime(startedAt)}, by ${requestor}`,
})

export function RunReports({ plan, onClose }: { plan: RecoveryPlan; onClose: () => void }) {
  const query = useQuery(planQueries.runs(plan.id))
  const [runId, setRunId] = useState('')
  const run = query.data?.find(({ id }) => id === runId) ?? query.data?.[0]
  return (
    <Modal
      open
      size="lg"
      title={`Reports of ${plan.name}`}
      onClose={onClose}
      footer={<Button onClick={onClose}>Done</Button>}
    >
      <QueryState query={query} what="the reports">
        {runs => (
          <div className="flex flex-col gap-4">
            <Field label="Run">
              <Select options={runs.map(optionOf)} value={run?.id ?? ''} onChange={setRunId} />
            </Field>
            {run && <Report planId={plan.id} run={run} />}
          </div>
        )}
      </QueryState>
    </Modal>
  )
}
