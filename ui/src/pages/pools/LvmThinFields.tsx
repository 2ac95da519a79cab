import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { queries } from '../../api/queries.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { BlankDisks } from './BlankDisks.tsx'
import { formerThinPools } from './encryption.ts'
import { FormerThinPools } from './FormerThinPools.tsx'
import type { SourceFieldsProps } from './pool-forms.ts'
import { VolumeGroups } from './VolumeGroups.tsx'

const ENCRYPTED = {
  value: 'encrypted',
  label: 'Existing, encrypted',
  description: 'A pool from an earlier installation.',
} as const

/** A thin pool of LVM: on blank disks, or in an existing volume group. */
export function LvmThinFields({ hostId, onChange }: SourceFieldsProps) {
  const [place, setPlace] = useState<'disks' | 'group' | 'encrypted'>('disks')
  const [disks, setDisks] = useState<string[]>([])
  const former = formerThinPools(useQuery(queries.disks(hostId)).data ?? [])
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
          ...(former.size > 0 ? [ENCRYPTED] : []),
        ]}
      />
      {place === 'disks' && (
        <BlankDisks
          hostId={hostId}
          chosen={disks}
          onChange={chosen => {
            setDisks(chosen)
            onChange(chosen.length === 0 ? null : { type: 'lvm-thin', disks: chosen })
          }}
        />
      )}
      {place === 'group' && <VolumeGroups hostId={hostId} type="lvm-thin" onChange={onChange} />}
      {place === 'encrypted' && <FormerThinPools pools={former} onChange={onChange} />}
    </>
  )
}
