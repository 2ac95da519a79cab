import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'

type Props = {
  hostId: string
  legend?: string
  /** Their ids. */
  chosen: readonly string[]
  onChange: (chosen: string[]) => void
}

/** Chooses one or more of the blank disks of a host. */
export function BlankDisks({ hostId, legend = 'Disks', chosen, onChange }: Props) {
  const query = useQuery(queries.disks(hostId))
  return (
    <QueryState query={query} what="the disks" loading={<Skeleton className="h-16" />}>
      {disks => {
        const blank = disks.filter(isBlankDisk)
        if (blank.length === 0)
          return (
            <Notice tone="info" title="This host has no blank disk">
              Insert one, or erase one that is no longer needed:{' '}
              <TextLink href={paths.host(hostId, 'disks')}>Disks of the host</TextLink>
            </Notice>
          )
        return (
          <fieldset className="flex flex-col gap-2">
            <legend className="mb-1.5 text-sm font-medium">{legend}</legend>
            {blank.map(disk => (
              <Checkbox
                key={disk.id}
                label={`${disk.model || disk.path}, ${formatBytes(disk.sizeBytes)}`}
                hint={[
                  disk.path,
                  disk.serial,
                  disk.rotational && 'hard disk',
                  disk.health === 'failing' && 'SMART status: failing',
                ]
                  .filter(Boolean)
                  .join(', ')}
                checked={chosen.includes(disk.id)}
                onChange={isChosen =>
                  onChange([...chosen.filter(id => id !== disk.id), ...(isChosen ? [disk.id] : [])])
                }
              />
            ))}
          </fieldset>
        )
      }}
    </QueryState>
  )
}
