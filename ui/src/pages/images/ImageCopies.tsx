import { useQuery } from '@tanstack/react-query'
import { Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Image } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { RowButton } from '../../ui/RowButton.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOption } from '../volumes/PoolField.tsx'
import { imageApi } from './image-api.ts'

/** The pools that have an image. It can be copied to others. */
export function ImageCopies({ image, onClose }: { image: Image; onClose: () => void }) {
  const pools = useQuery(queries.pools()).data ?? []
  const current = useQuery(queries.images()).data?.find(({ id }) => id === image.id) ?? image
  const { poolId: originalId, poolIds = [originalId] } = current.state
  const others = pools.filter(({ id, state }) => state.content.includes('images') && !poolIds.includes(id))
  const [chosen, setChosen] = useState('')
  const refresh = [['images'], ['pools'], ['tasks']]
  const copy = useAction({
    title: `Copy ${image.name}`,
    run: () => imageApi.copy(image.id, chosen),
    done: `Copying ${image.name}`,
    refresh,
    onSuccess: onClose,
    quiet: true,
  })
  const remove = useAction({
    title: `Delete a copy of ${image.name}`,
    run: (poolId: string) => imageApi.removeCopy(image.id, poolId),
    done: 'Copy deleted',
    refresh,
  })
  const reason =
    others.length === 0 ? 'Every pool that holds images already has a copy' : chosen === '' ? 'Choose a pool' : null
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Copies of ${image.name}`}
      description="A host that needs the image copies it to its own pool automatically. A copy in a shared pool is used by all hosts."
      action="Copy"
      reason={reason}
      cancel="Close"
      submit={copy}
    >
      <ul className="flex flex-col">
        {poolIds.map(id => {
          const name = pools.find(pool => pool.id === id)?.name ?? 'unknown pool'
          return (
            <li key={id} className="flex min-h-8 items-center justify-between">
              <span>
                {name} {id === originalId && <span className="text-ink-3">(original)</span>}
              </span>
              {id !== originalId && (
                <RowButton label={`Delete the copy in ${name}`} icon={<Trash2 />} onClick={() => remove.mutate(id)} />
              )}
            </li>
          )
        })}
      </ul>
      <Field label="Copy to">
        <Select options={others.map(poolOption)} value={chosen} onChange={setChosen} placeholder="Choose a pool" />
      </Field>
    </FormDialog>
  )
}
