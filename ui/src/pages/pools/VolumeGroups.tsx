import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { HostVolumeGroup, PoolSource } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { formatBytes } from '../../util/units.ts'
import { poolApi } from './pool-api.ts'
import { contentsOf, placesIn, releaseQuestion } from './volume-groups.ts'

/** A volume group that cannot be used for a pool, with the remedy. */
function Unusable({ hostId, group }: { hostId: string; group: HostVolumeGroup }) {
  const denied = useDenied('storage:write')
  const release = useAction({
    title: `Release ${group.name}`,
    run: () => poolApi.releaseGroup(hostId, group.name),
    refresh: [['hosts'], ['tasks']],
  })
  const ask = async () => {
    if (await confirm(releaseQuestion(group))) release.mutate()
  }
  const canRelease = group.owner !== null && !group.owner.isRunning
  return (
    <Notice
      tone="warn"
      title={`${group.name}: ${formatBytes(group.sizeBytes)}, ${contentsOf(group)}`}
      actions={
        canRelease && (
          <Button size="sm" busy={release.isPending} disabledReason={denied} onClick={() => void ask()}>
            Release…
          </Button>
        )
      }
    >
      {group.problem}
    </Notice>
  )
}

type Props = { hostId: string; type: 'lvm-thin' | 'shared-disk'; onChange: (source: PoolSource) => void }

/** Chooses a location for a pool of this type in the volume groups of a host. */
export function VolumeGroups({ hostId, type, onChange }: Props) {
  const query = useQuery(queries.volumeGroups(hostId))
  const [chosen, setChosen] = useState<string | null>(null)
  return (
    <QueryState query={query} what="the volume groups" loading={<Skeleton className="h-16" />}>
      {all => {
        const groups = all.filter(({ isSharedDisk = false }) => isSharedDisk === (type === 'shared-disk'))
        const places = placesIn(groups)
        return (
          <>
            {groups
              .filter(({ problem }) => problem !== null)
              .map(group => (
                <Unusable key={group.name} hostId={hostId} group={group} />
              ))}
            {groups.length === 0 && (
              <Notice tone="info" title="There is no volume group on the disks of this host">
                Choose "New" to create one on a blank disk.
              </Notice>
            )}
            {places.length > 0 && (
              <RadioCards
                label="Location"
                columns={1}
                value={chosen}
                onChange={value => {
                  setChosen(value)
                  const place = places.find(each => each.value === value)
                  if (place) onChange(place.source)
                }}
                cards={places}
              />
            )}
          </>
        )
      }}
    </QueryState>
  )
}
