import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, ClusterMember } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { FRESH, ifSupported } from '../../plan/check.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { type Plan, vmStep } from '../../plan/plan.ts'
import { Button } from '../../ui/Button.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { plural } from '../../util/units.ts'
import { useCurrentVms } from '../hosts/useClearing.ts'
import { MoveToHost } from '../vms/move/MoveToHost.tsx'
import { RecoverVmsDialog } from './RecoverVmsDialog.tsx'

const LOST =
  'The host is not responding. Remove it only if it is permanently lost, and powered off. The keys of the cluster are then rotated. If it comes back, you must add it again.'

type Props = { cluster: Cluster; member: ClusterMember; onClose: () => void }

/** Removes a host: one that responds leaves with its VMs; one that does not is declared lost. */
export function RemoveHostDialog({ cluster, member, onClose }: Props) {
  const { id, name } = member
  const isLost = member.status === 'unreachable'
  const [rescues, setRescues] = useState(false)
  const [recoverVms, setRecoverVms] = useState(true)
  const all = useCurrentVms()
  const vms = all.data?.filter(({ state }) => state.hostId === id) ?? []
  const preview = useQuery({
    ...FRESH,
    queryKey: ['plan', 'removal', id, isLost],
    queryFn: async ({ signal }) => {
      if (isLost) return []
      const request = api('GET', '/cluster/members/{id}/removal-preview', { params: { id }, signal })
      return (await ifSupported(request))?.obstacles ?? []
    },
  })
  const recovery = useQuery({
    ...FRESH,
    enabled: isLost,
    queryKey: ['plan', 'removal', id, 'recovery'],
    queryFn: ({ signal }) => api('GET', '/cluster/members/{id}/vm-recovery', { params: { id }, signal }),
  })
  const isRecoverable = (vm: { id: string }) =>
    recovery.data?.vms.some(each => each.id === vm.id && each.targetId !== null)
  const isKept = (vm: { id: string }) => recoverVms && isRecoverable(vm)
  const leaving = isLost ? vms.filter(vm => !isKept(vm)) : vms
  const isProtecting = useQuery(queries.allVms()).data?.some(vm => vm.state.highAvailability?.protected) === true
  const others = cluster.members.filter(each => each.id !== id)
  const plan: Plan = {
    steps: [
      vmStep(
        'stop',
        'goes to another host, and is off',
        'go to other hosts, and are off',
        isLost ? vms.filter(isKept) : [],
      ),
      isLost
        ? vmStep('remove', 'disappears from the cluster', 'disappear from the cluster', leaving)
        : vmStep(
            'remove',
            'leaves with the host, without interruption',
            'leave with the host, without interruption',
            vms,
          ),
    ],
    findings: preview.data?.map(obstacle => ({ obstacle })) ?? [],
    warnings:
      others.length === 2
        ? [
            `Two hosts remain, of which only one votes. If that one fails, the cluster becomes read-only${isProtecting ? ', and there is no failover' : ''}.`,
          ]
        : [],
    empty: runsVms(member) ? 'It has no virtual machines.' : 'The cluster loses its witness.',
  }
  const remove = useAction({
    title: `Remove ${name}`,
    run: () =>
      isLost
        ? api('POST', '/cluster/members/{id}/actions/declare-gone', {
            params: { id },
            body: { confirmName: name, ...(!recoverVms && { recoverVms }) },
            // The plan lists them, and the name was typed.
            query: leaving.length > 0 ? { acceptLoss: 'data' } : {},
          })
        : api('DELETE', '/cluster/members/{id}', { params: { id } }),
    refresh: [['members'], ['hosts'], ['vms'], ['volumes'], ['images'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const back = () => setRescues(false)
  if (rescues && isLost) return <RecoverVmsDialog cluster={cluster} member={member} onClose={back} />
  if (rescues) return <MoveToHost vms={vms} onClose={back} />
  return (
    <PlanDialog
      role="alertdialog"
      onClose={onClose}
      title={isLost ? `Force removal of ${name}?` : `Remove ${name} from the cluster?`}
      description={
        isLost
          ? LOST
          : 'The host leaves the cluster and becomes a standalone host, without its API tokens, backup jobs and targets, and other secrets.'
      }
      check={all.error ? all : isLost ? recovery : preview}
      plan={all.data && preview.data && (!isLost || recovery.data) ? plan : undefined}
      typeName={name}
      action={leaving.length === 0 ? 'Remove' : `Remove with ${plural(leaving.length, 'VM')}`}
      danger
      reason={plan.findings.length > 0 ? 'Remove the obstacles first' : null}
      secondary={
        vms.length > 0 &&
        others.some(runsVms) && (
          <Button onClick={() => setRescues(true)}>{isLost ? 'Recover' : 'Migrate'} VMs first…</Button>
        )
      }
      submit={remove}
    >
      {isLost && vms.some(isRecoverable) && (
        <Checkbox
          checked={recoverVms}
          onChange={setRecoverVms}
          label="Keep VMs on shared storage"
          hint="Clear this only if the host still runs them as a standalone host."
        />
      )}
    </PlanDialog>
  )
}
