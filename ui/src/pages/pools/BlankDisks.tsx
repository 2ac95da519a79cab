import { useQuery } from '@tanstack/react-query'
import { canBeMirrored } from '../../../../mgmt/src/storage/disks/transport.rules.ts'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'
import { describeChoice } from './disk-choice.ts'

type Props = {
  hostId: string
  legend?: string
  forMirrors?: boolean
  /** Their ids. */
  chosen: readonly string[]
  onChange: (chosen: string[]) => void
}

/** Chooses one or more of the blank disks of a host. */
export function BlankDisks({ hostId, legend = 'Disks', forMirrors, chosen, onChange }: Props) {
  const query = useQuery(queries.disks(hostId))
  return (
    <QueryState query={query} what="the disks" loading={<Skeleton className="h-16" />}>
      {disks => {
        const blank = disks.filter(disk => isBlankDisk(disk) && (!forMirrors || canBeMirrored(disk)))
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
                label={describeChoice(disk).label}
                hint={describeChoice(disk).details}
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
