import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Snapshot } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { CloneVolume } from '../../volumes/CloneVolume.tsx'

/** Creates a volume from one disk of a snapshot. */
export function CloneDisk({ snapshot, onClose }: { snapshot: Snapshot; onClose: () => void }) {
  const all = useQuery(queries.volumes()).data ?? []
  const [chosenId, setChosenId] = useState<string>()
  const volumes =
    snapshot.state.devices?.disks.flatMap(({ volumeId }) => all.find(({ id }) => id === volumeId) ?? []) ?? []
  const volume = volumes.find(({ id }) => id === chosenId) ?? volumes[0]
  if (volume === undefined) return null
  return (
    <CloneVolume key={volume.id} volume={volume} snapshot={snapshot} onClose={onClose}>
      <Field label="Disk">
        <Select
          options={volumes.map(({ id, name }) => ({ value: id, label: name }))}
          value={volume.id}
          onChange={setChosenId}
        />
      </Field>
    </CloneVolume>
  )
}
