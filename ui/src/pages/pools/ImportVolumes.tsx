import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { formatBytes } from '../../util/units.ts'
import { otherVolumes } from './other-volumes.ts'
import { poolApi } from './pool-api.ts'

/** Imports logical volumes that were created with other tools into a pool. */
export function ImportVolumes({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const query = useQuery(otherVolumes(pool.id))
  const [chosen, setChosen] = useState<readonly string[]>([])
  const add = useAction({
    title: `Import volumes into ${pool.name}`,
    run: () => poolApi.importVolumes(pool.id, chosen),
    done: `Importing volumes into ${pool.name}`,
    refresh: [['pools'], ['volumes'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = chosen.length === 0 ? 'Choose a volume' : null
  return (
    <FormDialog
      onClose={onClose}
      title={`Import volumes into ${pool.name}`}
      description="These logical volumes were created with other tools. Their contents are kept, but they are renamed, so tools that use the old names will no longer find them."
      action="Import"
      reason={reason}
      submit={add}
    >
      <QueryState query={query} what="the volumes" loading={<Skeleton className="h-16" />}>
        {volumes =>
          volumes.length === 0 ? (
            <p className="text-ink-3">The volume group of this pool has no other volumes.</p>
          ) : (
            <fieldset className="flex flex-col gap-2">
              <legend className="mb-1.5 text-sm font-medium">Logical volumes</legend>
              {volumes.map(({ name, sizeBytes, problem }) => (
                <Checkbox
                  key={name}
                  label={`${name}, ${formatBytes(sizeBytes)}`}
                  hint={problem}
                  checked={chosen.includes(name)}
                  disabled={problem !== null}
                  onChange={isOn => setChosen([...chosen.filter(each => each !== name), ...(isOn ? [name] : [])])}
                />
              ))}
            </fieldset>
          )
        }
      </QueryState>
    </FormDialog>
  )
}
