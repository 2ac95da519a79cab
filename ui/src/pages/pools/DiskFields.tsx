import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { canBeMirrored } from '../../../../mgmt/src/storage/disks/transport.rules.ts'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'
import { ClaimedDisk } from './ClaimedDisk.tsx'
import { DiskCards } from './DiskCards.tsx'
import { describeChoice } from './disk-choice.ts'
import { formerPools } from './encryption.ts'
import type { SourceFieldsProps } from './pool-forms.ts'

/** No disk has this id. */
const NONE = '-'

/** Chooses one of the blank disks of a host, or one with a pool of an earlier installation. */
export function DiskFields({ hostId, onChange }: SourceFieldsProps) {
  const query = useQuery(queries.disks(hostId))
  const [chosen, setChosen] = useState<string | null>(null)
  const [partner, setPartner] = useState('')
  return (
    <QueryState query={query} what="the disks" loading={<Skeleton className="h-16" />}>
      {disks => {
        const former = formerPools(disks, 'disk')
        const usable = disks.filter(
          disk => isBlankDisk(disk) || disk.formerPool !== null || former.some(pool => pool.disks[0] === disk),
        )
        const blank = disks.filter(isBlankDisk).filter(canBeMirrored)
        const partners = blank.some(({ id }) => id === chosen) ? blank.filter(({ id }) => id !== chosen) : []
        const choose = (disk: string, mirrorDisk: string) => {
          setChosen(disk)
          setPartner(mirrorDisk)
          const fileSystem = disks.find(({ id }) => id === disk)?.formerPool
          const rest = { ...(fileSystem && { fileSystem }), ...(mirrorDisk && { mirrorDisk, mirrored: true as const }) }
          onChange(former.find(pool => pool.disks[0]?.id === disk)?.source ?? { type: 'disk', disk, ...rest })
        }
        return (
          <>
            {usable.length === 0 ? (
              <Notice tone="info" title="This host has no blank disk">
                Insert one, or erase one that is no longer needed:{' '}
                <TextLink href={paths.host(hostId, 'disks')}>Disks of the host</TextLink>
              </Notice>
            ) : (
              <DiskCards disks={usable} value={chosen} onChange={id => choose(id, '')} />
            )}
            {chosen !== null && partners.length > 0 && (
              <Field label="Mirror" hint="With a second disk, either one can fail. This cannot be changed later.">
                <Select
                  options={[
                    { value: NONE, label: 'No mirror' },
                    ...partners.map(disk => ({
                      value: disk.id,
                      label: `${describeChoice(disk).label}, ${describeChoice(disk).details}`,
                    })),
                  ]}
                  value={partner || NONE}
                  onChange={id => choose(chosen, id === NONE ? '' : id)}
                />
              </Field>
            )}
            {disks.map(disk => (
              <ClaimedDisk key={disk.id} hostId={hostId} disk={disk} />
            ))}
          </>
        )
      }}
    </QueryState>
  )
}
