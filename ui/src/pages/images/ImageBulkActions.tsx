import { useQuery } from '@tanstack/react-query'
import { Copy, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Image } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { BulkDelete } from '../BulkDelete.tsx'
import { BulkToPool } from '../BulkToPool.tsx'
import { TransferButton } from '../projects/TransferButton.tsx'
import { inBulk, reportBulk, splitByReason } from '../vms/bulk.ts'
import { imageApi, whyNotDelete } from './image-api.ts'

const poolsOf = ({ state }: Image) => state.poolIds ?? [state.poolId]

/** Actions for the selected images. The dialogs say how many of them are skipped. */
export function ImageBulkActions({ selected, clear }: { selected: Image[]; clear: () => void }) {
  const denied = useDenied('volumes:write')
  const pools = (useQuery(queries.pools()).data ?? []).filter(({ state }) => state.content.includes('images'))
  const [asked, setAsked] = useState<'copy' | 'delete' | null>(null)
  const deletable = splitByReason(selected, image => denied ?? whyNotDelete(image))
  const refresh = [['images'], ['pools'], ['tasks']]
  const copy = useAction({
    title: 'Copy images',
    run: async (poolId: string) => {
      const missing = selected.filter(image => !poolsOf(image).includes(poolId))
      reportBulk(await inBulk(missing, image => imageApi.copy(image.id, poolId)), 'Copying', 'image')
    },
    refresh,
    onSuccess: clear,
  })
  const remove = useAction({
    title: 'Delete images',
    run: async () => reportBulk(await inBulk(deletable.able, image => imageApi.delete(image.id)), 'Delete', 'image'),
    refresh,
    onSuccess: clear,
  })
  const close = () => setAsked(null)
  return (
    <>
      {pools.length > 1 && (
        <Button icon={<Copy />} busy={copy.isPending} disabledReason={denied} onClick={() => setAsked('copy')}>
          Copy to another pool
        </Button>
      )}
      <TransferButton kind="images" items={selected} onDone={clear} />
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        busy={remove.isPending}
        disabledReason={deletable.why}
        onClick={() => setAsked('delete')}
      >
        Delete
      </Button>
      {asked === 'copy' && (
        <BulkToPool
          action="Copy"
          noun="image"
          description="Images that are already in the pool are skipped."
          names={selected.map(({ name }) => name)}
          skipped={0}
          pools={pools.filter(({ id }) => selected.some(image => !poolsOf(image).includes(id)))}
          onClose={close}
          onChoose={poolId => copy.mutate(poolId)}
        />
      )}
      {asked === 'delete' && (
        <BulkDelete
          noun="image"
          message="All their copies are deleted. VMs created from them keep their disks."
          names={deletable.able.map(({ name }) => name)}
          skipped={deletable.skipped}
          onClose={close}
          onDelete={() => remove.mutate()}
        />
      )}
    </>
  )
}
