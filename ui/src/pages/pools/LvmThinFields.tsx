import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { canBeMirrored } from '../../../../mgmt/src/storage/disks/transport.rules.ts'
import { queries } from '../../api/queries.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { BlankDisks } from './BlankDisks.tsx'
import { formerPools } from './encryption.ts'
import { FormerPools } from './FormerPools.tsx'
import type { SourceFieldsProps } from './pool-forms.ts'
import { VolumeGroups } from './VolumeGroups.tsx'

/** A thin pool of LVM: on blank disks, or in an existing volume group. */
export function LvmThinFields({ hostId, onChange }: SourceFieldsProps) {
  const [place, setPlace] = useState<'disks' | 'group' | 'former'>('disks')
  const [disks, setDisks] = useState<string[]>([])
  const [isMirrored, setMirrored] = useState(false)
  const all = useQuery(queries.disks(hostId)).data ?? []
  const former = formerPools(all, 'lvm-thin')
  const label = former.some(({ source }) => 'mirrored' in source)
    ? 'Existing, mirrored or encrypted'
    : 'Existing, encrypted'
  const choose = (ids: string[], mirrored: boolean) => {
    const chosen = ids.filter(id => !mirrored || all.some(disk => disk.id === id && canBeMirrored(disk)))
    setDisks(chosen)
    setMirrored(mirrored)
    const isComplete = chosen.length > 0 && !(mirrored && chosen.length % 2 === 1)
    onChange(isComplete ? { type: 'lvm-thin', disks: chosen, ...(mirrored && { mirrored }) } : null)
  }
  return (
    <>
      <RadioCards
        label="Volume group"
        value={place}
        onChange={chosen => {
          setPlace(chosen)
          setDisks([])
          onChange(null)
        }}
        cards={[
          { value: 'disks', label: 'New', description: 'On blank disks. More can be added later.' },
          { value: 'group', label: 'Existing', description: 'A volume group on disks of this host.' },
          ...(former.length > 0
            ? [{ value: 'former' as const, label, description: 'A pool from an earlier installation.' }]
            : []),
        ]}
      />
      {place === 'disks' && (
        <>
          <BlankDisks
            hostId={hostId}
            forMirrors={isMirrored}
            chosen={disks}
            onChange={chosen => choose(chosen, isMirrored)}
          />
          <Checkbox
            label="Mirror"
            hint="The disks form pairs in the order in which you select them, and one of each pair can fail. This cannot be changed later."
            checked={isMirrored}
            onChange={mirrored => choose(disks, mirrored)}
          />
        </>
      )}
      {place === 'group' && <VolumeGroups hostId={hostId} type="lvm-thin" onChange={onChange} />}
      {place === 'former' && <FormerPools pools={former} onChange={onChange} />}
    </>
  )
}
