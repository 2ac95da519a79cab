import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { sidesOf } from '../../../../mgmt/src/storage/types/ceph/monitors.rules.ts'
import { hostsOf } from '../../../../mgmt/src/storage/types/ceph/placement.rules.ts'
import { queries } from '../../api/queries.ts'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { formatBytes } from '../../util/units.ts'
import { CephDisks, type DisksOfHost } from './CephDisks.tsx'
import { CephNetworkField, useCephNetworks } from './CephNetwork.tsx'
import { copiesChoices, TOLERANCE } from './ceph-choices.ts'
import { copiesWarning, hostsWarning } from './ceph-warnings.ts'
import type { SourceFieldsProps } from './pool-forms.ts'
import { useCephWitness } from './useCephWitness.ts'

/** The disks and copies of a new Ceph cluster, with its usable space and what it survives. */
export function NewCephFields({ hostId, onChange, errors }: Pick<SourceFieldsProps, 'hostId' | 'onChange' | 'errors'>) {
  const client = useQueryClient()
  const members = useQuery(queries.cluster()).data?.members ?? []
  const witness = useCephWitness()
  const [chosen, setChosen] = useState<DisksOfHost[]>()
  const [wanted, setWanted] = useState<number>()
  /** Until one is chosen, the service takes the same preset that is shown. */
  const [network, setNetwork] = useState<string | null>()
  const partners = members.filter(({ id, role }) => id !== hostId && role !== 'witness').map(({ id }) => id)
  const shown = [hostId, ...(witness && partners.length === 1 ? partners : [])]
  const hosts = chosen ?? shown.map(id => ({ hostId: id, disks: [] }))

  const planOf = (on: readonly DisksOfHost[], copies: number | undefined) => {
    const disks = on.flatMap(({ hostId: host, disks: ids }) => {
      const known = client.getQueryData(queries.disks(host).queryKey)
      const zone = members.find(({ id }) => id === host)?.zone ?? undefined
      return ids.map(id => ({
        host,
        zone,
        isIn: true,
        weightBytes: known?.find(disk => disk.id === id)?.sizeBytes ?? 0,
      }))
    })
    const choices = copiesChoices(disks, witness?.id)
    return { disks, choices, choice: choices.find(each => each.copies === copies) ?? choices[0] }
  }
  const change = (on: DisksOfHost[], copies: number | undefined, via = network) => {
    setNetwork(via)
    setChosen(on)
    setWanted(copies)
    const [[own, ...others], { choice }] = [on, planOf(on, copies)]
    if (!own?.disks.length || choice === undefined) return onChange(null)
    const otherHosts = others.filter(({ disks }) => disks.length > 0)
    const source = { type: 'ceph', disks: own.disks, copies: choice.copies, failureDomain: 'disk' } as const
    onChange({ ...source, ...(otherHosts.length > 0 && { otherHosts }), ...(via !== undefined && { network: via }) })
  }

  const { disks, choices, choice } = planOf(hosts, wanted)
  const count = hostsOf(disks).length
  const hasWitness = witness !== undefined && sidesOf(disks) !== undefined
  const networks = useCephNetworks(hasWitness)
  const preset = networks.find(({ problem }) => problem === undefined)?.name ?? null
  const warnings = choice ? [copiesWarning(choice.copies), hostsWarning(count, choice.copies, hasWitness)] : []
  return (
    <>
      <CephDisks chosen={hosts} onChange={next => change(next, wanted)} />
      {choice && (
        <Field
          label="Copies"
          error={errors.copies}
          hint="Each copy is stored on a different disk, spread over the hosts and zones. The number can be increased later."
        >
          <Select
            options={choices.map(({ copies, usableBytes, tolerates }) => ({
              value: String(copies),
              label: `${copies}: ${formatBytes(usableBytes)} usable, ${TOLERANCE[tolerates]}`,
            }))}
            value={String(choice.copies)}
            onChange={next => change(hosts, Number(next))}
          />
        </Field>
      )}
      {networks.length > 0 && (
        <CephNetworkField
          networks={networks}
          value={network === undefined ? preset : network}
          onChange={next => change(hosts, wanted, next)}
        />
      )}
      {hasWitness && choice?.copies !== 1 && (
        <Notice tone="info">
          The witness {witness.name} gets a monitor, and stores no data. Either {count === 2 ? 'host' : 'zone'} or the
          witness can fail, one at a time.
        </Notice>
      )}
      {warnings.map(
        warning =>
          warning && (
            <Notice key={warning} tone="warn">
              {warning}
            </Notice>
          ),
      )}
    </>
  )
}
