import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { isSeenByOthers } from '../../../../mgmt/src/storage/disks/transport.rules.ts'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'
import { DiskCards } from './DiskCards.tsx'
import { formerPools } from './encryption.ts'
import { FormerPools } from './FormerPools.tsx'
import type { SourceFieldsProps } from './pool-forms.ts'
import { VolumeGroups } from './VolumeGroups.tsx'

const ENCRYPTED = { value: 'former', label: 'Existing, encrypted', description: 'It needs its passphrase.' } as const

function BlankDisk({ hostId, onChange }: Pick<SourceFieldsProps, 'hostId' | 'onChange'>) {
  const query = useQuery(queries.disks(hostId))
  const [chosen, setChosen] = useState<string | null>(null)
  return (
    <QueryState query={query} what="the disks" loading={<Skeleton className="h-16" />}>
      {disks => {
        const usable = disks.filter(disk => isSeenByOthers(disk) && isBlankDisk(disk))
        if (usable.length === 0)
          return (
            <Notice tone="info" title="This host sees no blank shared disk">
              Connect all hosts to an iSCSI target or NVMe subsystem, rescan their storage adapters, or erase a disk
              that is no longer needed: <TextLink href={paths.host(hostId, 'disks')}>Disks of the host</TextLink>
            </Notice>
          )
        return (
          <DiskCards
            disks={usable}
            value={chosen}
            onChange={disk => {
              setChosen(disk)
              onChange({ type: 'shared-disk', disk })
            }}
          />
        )
      }}
    </QueryState>
  )
}

/** A disk of a storage system: a blank one, or one with a pool of an earlier installation. */
export function SharedDiskFields({ hostId, onChange }: SourceFieldsProps) {
  const [place, setPlace] = useState<'disk' | 'group' | 'former'>('disk')
  const former = formerPools(useQuery(queries.disks(hostId)).data ?? [], 'shared-disk')
  return (
    <>
      <RadioCards
        label="Contents"
        value={place}
        onChange={chosen => {
          setPlace(chosen)
          onChange(null)
        }}
        cards={[
          { value: 'disk', label: 'New', description: 'On a blank disk.' },
          { value: 'group', label: 'Existing', description: 'From an earlier installation. Its volumes are kept.' },
          ...(former.length > 0 ? [ENCRYPTED] : []),
        ]}
      />
      {place === 'disk' && <BlankDisk hostId={hostId} onChange={onChange} />}
      {place === 'group' && <VolumeGroups hostId={hostId} type="shared-disk" onChange={onChange} />}
      {place === 'former' && <FormerPools pools={former} onChange={onChange} />}
    </>
  )
}
