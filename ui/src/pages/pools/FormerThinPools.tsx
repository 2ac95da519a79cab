import { useState } from 'react'
import type { HostDisk, PoolSource } from '../../../../mgmt/api-types.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { formatBytes } from '../../util/units.ts'

type Props = { pools: ReadonlyMap<string, HostDisk[]>; onChange: (source: PoolSource) => void }

/** Chooses an encrypted pool of an earlier installation. Its volume group is not visible while it is locked. */
export function FormerThinPools({ pools, onChange }: Props) {
  const [chosen, setChosen] = useState<string | null>(null)
  return (
    <RadioCards
      label="Encrypted pool"
      columns={1}
      value={chosen}
      onChange={formerPool => {
        setChosen(formerPool)
        onChange({ type: 'lvm-thin', disks: pools.get(formerPool)?.map(({ id }) => id), encrypted: true, formerPool })
      }}
      cards={[...pools].map(([value, disks]) => ({
        value,
        label: `${disks.map(({ path }) => path).join(', ')}: ${formatBytes(disks.reduce((sum, disk) => sum + disk.sizeBytes, 0))}`,
        description: 'Its volumes are kept.',
      }))}
    />
  )
}
