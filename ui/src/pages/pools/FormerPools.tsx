import { useState } from 'react'
import type { PoolSource } from '../../../../mgmt/api-types.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { formatBytes } from '../../util/units.ts'
import type { FormerPool } from './encryption.ts'

type Props = { pools: readonly FormerPool[]; onChange: (source: PoolSource | null) => void }

/** Chooses an encrypted or mirrored pool of an earlier installation, whose volume group is not visible yet. */
export function FormerPools({ pools, onChange }: Props) {
  const [chosen, setChosen] = useState<string | null>(null)
  return (
    <RadioCards
      label="Pool"
      columns={1}
      value={chosen}
      onChange={id => {
        setChosen(id)
        onChange(pools.find(pool => pool.id === id)?.source ?? null)
      }}
      cards={pools.map(({ id, disks }) => ({
        value: id,
        label: disks.map(({ path, sizeBytes }) => `${path} (${formatBytes(sizeBytes)})`).join(', '),
        description: 'Its volumes are kept.',
      }))}
    />
  )
}
