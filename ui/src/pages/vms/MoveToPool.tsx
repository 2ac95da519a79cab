import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { startEach, withOutcomes } from '../../plan/start-each.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { plural } from '../../util/units.ts'
import { poolOption } from '../volumes/PoolField.tsx'
import { useDiskMove } from '../volumes/useDiskMove.ts'
import { vmApi } from './vm-api.ts'
import { poolsOfHosts } from './vm-pools.ts'
import { isOn } from './vm-state.ts'

const volumeIdsOf = (vms: readonly Vm[]) => vms.flatMap(({ config }) => config.disks.map(({ volumeId }) => volumeId))

/** Whether there are several pools for the disks of VMs. */
export const useHasOtherPools = (): boolean =>
  (useQuery(queries.pools()).data ?? []).filter(({ state }) => state.content.includes('volumes')).length > 1

interface Props {
  vms: readonly Vm[]
  /** The target that is selected at first. */
  poolId?: string | undefined
  onClose: () => void
  /** Called when the dialog closes after it has started moves. */
  onMoved?: (() => void) | undefined
}

/** Moves all disks of VMs to another pool, which their hosts use. */
export function MoveToPool({ onClose, onMoved, ...props }: Props) {
  const [vms] = useState(props.vms)
  const pools = useQuery(queries.pools()).data ?? []
  const volumes = useQuery(queries.allVolumes()).data ?? []
  const [poolId, setPoolId] = useState(props.poolId ?? '')
  const common = poolsOfHosts(
    pools,
    vms.map(vm => vm.state.hostId),
  )
  const used = new Set(volumeIdsOf(vms))
  const current = new Set(volumes.filter(({ id }) => used.has(id)).map(({ config }) => config.poolId))
  const others = common.filter(({ id }) => id === poolId || current.size !== 1 || !current.has(id))
  const movers = vms.map(vm => ({ id: vm.id, name: vm.name, volumeIds: volumeIdsOf([vm]) }))
  const { able, steps, dialog } = useDiskMove(movers, poolId)
  const move = useAction({
    title: 'Move to another pool',
    run: async () => {
      const outcomes = await startEach(able, ({ id }) => vmApi.moveDisks(id, poolId))
      return { steps: withOutcomes(steps, id => outcomes.get(id)) }
    },
    refresh: [['vms'], ['volumes'], ['pools'], ['tasks']],
    quiet: true,
  })
  const none = vms.length === 1 ? 'Its host has no other pool' : 'Their hosts share no other pool'
  return (
    <PlanDialog
      {...dialog}
      title={`Move ${vms.length === 1 ? vms[0]?.name : plural(vms.length, 'VM')} to another pool`}
      description={`All disks are copied, then deleted from their current pool. ${vms.some(isOn) ? 'Running VMs keep running, but cannot be changed or stopped in the meantime.' : ''}`}
      reason={others.length === 0 ? none : dialog.reason}
      submit={move}
      started={move.data}
      onClose={() => {
        onClose()
        if (move.isSuccess) onMoved?.()
      }}
    >
      <Field label="Pool">
        <Select options={others.map(poolOption)} value={poolId} onChange={setPoolId} placeholder="Choose a pool" />
      </Field>
    </PlanDialog>
  )
}
