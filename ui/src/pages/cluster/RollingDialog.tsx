import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, RollingCheck, TaskAccepted } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { rollingCheck } from '../../api/rolling-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { askEach, FRESH } from '../../plan/check.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { Button } from '../../ui/Button.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { plural } from '../../util/units.ts'
import { ForceCheckbox } from '../hosts/ForceCheckbox.tsx'
import { shutdownsOf } from '../hosts/maintenance-plan.ts'
import { SendFile } from '../hosts/updates/SendFile.tsx'
import { rollingPlan } from './rolling-plan.ts'

type Props = {
  cluster: Cluster
  /** With a file that is uploaded to this host. */
  update: boolean
  /** With a version that the host downloads first, in a task. */
  fromFeed?: { version: string; onStarted(taskId: string): void }
  onClose: () => void
}

/** What an evacuation would do to the running VMs of the hosts that restart. */
function useVms(cluster: Cluster, check: RollingCheck | undefined) {
  const hostIds = (check?.hosts ?? [])
    .filter(
      ({ id, version }) =>
        version !== check?.version && cluster.members.some(each => each.id === id && each.status === 'online'),
    )
    .map(({ id }) => id)
  return useQuery({
    ...FRESH,
    enabled: check !== undefined,
    queryKey: ['plan', 'rolling', hostIds],
    queryFn: async ({ signal }) => {
      const previews = await askEach(hostIds, id => api('GET', '/hosts/{id}/maintenance', { params: { id }, signal }))
      // The VMs of a host in maintenance mode are off already.
      return previews.flatMap(({ phase, vms }) => (phase === 'on' ? [] : vms))
    },
  })
}

/** Updates or restarts all hosts, after a check and the choice of what happens to their VMs. */
export function RollingDialog({ cluster, update, fromFeed, onClose }: Props) {
  const denied = useDenied('settings:write')
  const [vms, setVms] = useState<'move' | 'shut-down'>('move')
  const [force, setForce] = useState(false)
  const own = useQuery({ ...queries.update(cluster.hostId), enabled: update }).data
  const hasFile = !update || (own !== undefined && own.staged !== null)
  const check = useQuery({ ...rollingCheck(update), enabled: hasFile })
  const checked = check.data && { ...check.data, version: fromFeed?.version ?? check.data.version }
  const verb = update || fromFeed ? 'Update' : 'Restart'
  const title = update || fromFeed ? 'Update all hosts' : 'Restart all hosts'
  const moveVms = vms === 'move'
  const choices = { moveVms, ...(force && { force }) }
  const start = useAction<void, TaskAccepted>({
    title,
    quiet: true,
    run() {
      // The button says so.
      const query = shutdowns > 0 ? { acceptLoss: 'uptime' } : {}
      return fromFeed
        ? api('POST', '/cluster/update-feed/actions/install', {
            body: { version: fromFeed.version, ...choices },
            query,
          })
        : api('POST', '/cluster/rolling-restart', { body: { update, ...choices }, query })
    },
    refresh: [['members'], ['tasks']],
    onSuccess({ taskId }) {
      fromFeed?.onStarted(taskId)
      onClose()
    },
  })
  const discard = useAction({
    title: 'Discard the update',
    run: () => api('DELETE', '/hosts/{id}/update/bundle', { params: { id: cluster.hostId } }),
    refresh: [['hosts'], ['members']],
  })
  const running = useVms(cluster, checked)
  const plan = hasFile && checked && running.data ? rollingPlan(checked, running.data, moveVms) : undefined
  const shutdowns: number =
    plan === undefined ? 0 : moveVms ? shutdownsOf(running.data ?? []) : (running.data?.length ?? 0)
  const blocked = !hasFile ? 'Choose a file first' : check.data?.obstacles.length ? 'Remove the obstacles first' : null
  return (
    <PlanDialog
      onClose={onClose}
      title={title}
      description="One host at a time: each enters maintenance mode, restarts, and must be healthy before the next one begins."
      check={!hasFile ? null : check.error ? check : running}
      plan={plan}
      action={`${verb}${shutdowns > 0 ? `, shutting down ${plural(shutdowns, 'VM')}` : ''}`}
      danger
      reason={denied ?? blocked}
      secondary={
        update &&
        hasFile && (
          <Button disabledReason={denied} busy={discard.isPending} onClick={() => discard.mutate()}>
            Use another file
          </Button>
        )
      }
      submit={start}
    >
      {update && own?.staged === null && (
        <SendFile
          path="/hosts/{id}/update/bundle"
          hostId={cluster.hostId}
          what="update"
          accept=".lqxupdate"
          denied={denied}
          label="Choose the update"
        />
      )}
      <RadioCards
        label="Virtual machines"
        value={vms}
        onChange={setVms}
        cards={[
          {
            value: 'move',
            label: 'Migrate to other hosts',
            description: 'VMs that cannot be migrated are shut down, and start again after the restart.',
          },
          {
            value: 'shut-down',
            label: 'Shut down',
            description: 'They start again on the same host after its restart.',
          },
        ]}
      />
      {shutdowns > 0 && <ForceCheckbox checked={force} onChange={setForce} />}
    </PlanDialog>
  )
}
