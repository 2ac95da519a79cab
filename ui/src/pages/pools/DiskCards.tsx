import type { HostDisk } from '../../../../mgmt/api-types.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { describeChoice } from './disk-choice.ts'

/** Chooses one of several disks, by its id. */
export function DiskCards(props: { disks: readonly HostDisk[]; value: string | null; onChange(id: string): void }) {
  const { disks, value, onChange } = props
  return (
    <RadioCards
      label="Disk"
      columns={1}
      value={value}
      onChange={onChange}
      cards={disks.map(disk => {
        const { label, details } = describeChoice(disk)
        return { value: disk.id, label, description: details }
      })}
    />
  )
}
