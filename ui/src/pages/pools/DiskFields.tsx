import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'
import { ClaimedDisk } from './ClaimedDisk.tsx'
import { DiskCards } from './DiskCards.tsx'
import type { SourceFieldsProps } from './pool-forms.ts'

/** Chooses one of the blank disks of a host, or one with a pool of an earlier installation. */
export function DiskFields({ hostId, onChange }: SourceFieldsProps) {
  const query = useQuery(queries.disks(hostId))
  const [chosen, setChosen] = useState<string | null>(null)
  return (
    <QueryState query={query} what="the disks" loading={<Skeleton className="h-16" />}>
      {disks => {
        const usable = disks.filter(
          disk => isBlankDisk(disk) || disk.formerPool !== null || disk.formerEncryptedPool?.type === 'disk',
        )
        return (
          <>
            {usable.length === 0 ? (
              <Notice tone="info" title="This host has no blank disk">
                Insert one, or erase one that is no longer needed:{' '}
                <TextLink href={paths.host(hostId, 'disks')}>Disks of the host</TextLink>
              </Notice>
            ) : (
              <DiskCards
                disks={usable}
                value={chosen}
                onChange={id => {
                  setChosen(id)
                  const { formerPool, formerEncryptedPool } = usable.find(disk => disk.id === id) ?? {}
                  const fileSystem = formerEncryptedPool?.id ?? formerPool
                  onChange({
                    type: 'disk',
                    disk: id,
                    ...(fileSystem && { fileSystem }),
                    ...(formerEncryptedPool && { encrypted: true }),
                  })
                }}
              />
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
