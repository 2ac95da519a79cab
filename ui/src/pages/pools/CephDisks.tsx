import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { BlankDisks } from './BlankDisks.tsx'

export type DisksOfHost = { hostId: string; disks: string[] }

type Props = {
  /** The first is the host that creates the pool. */
  chosen: readonly DisksOfHost[]
  onChange: (chosen: DisksOfHost[]) => void
}

/** Chooses blank disks of one or more hosts. */
export function CephDisks({ chosen, onChange }: Props) {
  const hosts = useComputeHosts() ?? []
  const others = hosts.filter(({ id }) => chosen.every(({ hostId }) => hostId !== id))
  const nameOf = (hostId: string) => hosts.find(({ id }) => id === hostId)?.name ?? ''
  return (
    <>
      {chosen.map(({ hostId, disks }) => (
        <BlankDisks
          key={hostId}
          hostId={hostId}
          legend={chosen.length > 1 ? `Disks of ${nameOf(hostId)}` : 'Disks'}
          chosen={disks}
          onChange={next => onChange(chosen.map(each => (each.hostId === hostId ? { hostId, disks: next } : each)))}
        />
      ))}
      {others.length > 0 && (
        <Field label="More hosts" hint="To survive a host failure, a pool needs three hosts, or two and a witness.">
          <Select
            placeholder="Add disks of another host"
            options={others.map(({ id, name }) => ({ value: id, label: name }))}
            value=""
            onChange={hostId => onChange([...chosen, { hostId, disks: [] }])}
          />
        </Field>
      )}
    </>
  )
}
