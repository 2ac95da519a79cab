import { useQuery } from '@tanstack/react-query'
import { ArrowRightLeft, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Vm, Volume } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { BulkToPool } from '../BulkToPool.tsx'
import { reportBulk, splitByReason } from '../vms/bulk.ts'
import { useHasOtherPools } from '../vms/MoveToPool.tsx'
import { DeleteVolumes } from './DeleteVolumes.tsx'
import { moveVolumes } from './move-volumes.ts'
import { poolsForAll, whyNotDelete, whyNotMove } from './volume-rules.ts'

/** Actions for the selected volumes. The dialogs say how many of them are skipped. */
export function VolumeBulkActions({ selected, clear }: { selected: Volume[]; clear: () => void }) {
  const denied = useDenied('volumes:write')
  const users = new Map<string | undefined, Vm>(useQuery(queries.vms()).data?.map(vm => [vm.id, vm]))
  const pools = useQuery(queries.pools()).data ?? []
  const hasOtherPools = useHasOtherPools()
  const [asked, setAsked] = useState<'move' | 'delete' | null>(null)
  const movable = splitByReason(selected, each => denied ?? whyNotMove(each, users.get(each.state.attachedTo?.id)))
  const deletable = splitByReason(selected, volume => denied ?? whyNotDelete(volume))
  const refresh = [['volumes'], ['vms'], ['pools'], ['tasks']]
  const move = useAction({
    title: 'Move volumes',
    run: async (poolId: string) => reportBulk(await moveVolumes(movable.able, poolId), 'Moving', 'volume'),
    refresh,
    onSuccess: clear,
  })
  const close = () => setAsked(null)
  return (
    <>
      {hasOtherPools && (
        <Button
          icon={<ArrowRightLeft />}
          busy={move.isPending}
          disabledReason={movable.why}
          onClick={() => setAsked('move')}
        >
          Move to another pool
        </Button>
      )}
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        disabledReason={deletable.why}
        onClick={() => setAsked('delete')}
      >
        Delete
      </Button>
      {asked === 'move' && (
        <BulkToPool
          action="Move"
          noun="volume"
          description="They are copied to the other pool, then deleted from their current pool. Running VMs keep running, but cannot be changed or stopped in the meantime."
          names={movable.able.map(({ name }) => name)}
          skipped={movable.skipped}
          pools={poolsForAll(movable.able, pools)}
          onClose={close}
          onChoose={poolId => move.mutate(poolId)}
        />
      )}
      {asked === 'delete' && (
        <DeleteVolumes volumes={deletable.able} skipped={deletable.skipped} onClose={close} onDone={clear} />
      )}
    </>
  )
}
