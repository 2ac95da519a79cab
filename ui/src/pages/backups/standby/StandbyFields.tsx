import { useQuery } from '@tanstack/react-query'
import type { StandbyVm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { poolsOfHosts } from '../../vms/vm-pools.ts'
import { poolOption } from '../../volumes/PoolField.tsx'
import { optionOf } from '../backup-labels.ts'
import { NumberField, Section } from '../FormDialog.tsx'

export type StandbyDraft = Pick<
  StandbyVm['config'],
  'poolId' | 'diskMappings' | 'networkMappings' | 'bandwidthMiBps'
> & {
  maxLagHours: number | null
}

/** A network of the source, and the one that it maps to unless the draft says otherwise. */
type SourceNetwork = StandbyVm['state']['networks'][number]

type Mappings = Pick<StandbyDraft, 'networkMappings'>

type Props = {
  value: StandbyDraft
  hostId: string | undefined
  /** Those that can be given pools of their own. */
  disks: readonly { id: string; label: string }[]
  networks: readonly SourceNetwork[]
  /** It can use any pool, and its source decides on its updates. */
  isReplica?: boolean
  onChange: (part: Partial<StandbyDraft>) => void
}

const NO_ADAPTER = 'none'

function choiceOf({ networkMappings }: Mappings, { from, networkId }: SourceNetwork): string {
  const mapping = networkMappings.find(each => each.from === from)
  return mapping ? (mapping.networkId ?? NO_ADAPTER) : (networkId ?? '')
}

export function whyUnmapped(draft: Mappings, networks: readonly SourceNetwork[]): string | null {
  const open = networks.find(each => choiceOf(draft, each) === '')
  return open === undefined ? null : `Choose a network for ${open.from}`
}

export const whyIncomplete = (draft: StandbyDraft, networks: readonly SourceNetwork[]): string | null =>
  whyUnmapped(draft, networks) ?? (draft.maxLagHours === null ? 'Enter the number of hours' : null)

type NetworkProps = Pick<Props, 'hostId' | 'networks'> & { value: Mappings; onChange: (part: Mappings) => void }

export function NetworkFields({ value, hostId, networks, onChange }: NetworkProps) {
  const present = (useQuery(queries.allNetworks()).data ?? []).filter(
    ({ state }) => (state.hostId ?? hostId) === hostId,
  )
  const mapNetwork = (from: string, choice: string) => {
    const others = value.networkMappings.filter(each => each.from !== from)
    const before = value.networkMappings.find(each => each.from === from)
    onChange({ networkMappings: [...others, { ...before, from, networkId: choice === NO_ADAPTER ? null : choice }] })
  }
  return (
    <Section title="Networks after a failover">
      {networks.map(network => (
        <Field key={network.from} label={`Adapters on ${network.from}`}>
          <Select
            placeholder="Choose a network"
            options={[...present.map(optionOf), { value: NO_ADAPTER, label: 'Omit these adapters' }]}
            value={choiceOf(value, network)}
            onChange={choice => mapNetwork(network.from, choice)}
          />
        </Field>
      ))}
    </Section>
  )
}

export function StandbyFields({ value, hostId, disks, networks, isReplica = false, onChange }: Props) {
  const pools = poolsOfHosts(useQuery(queries.pools()).data ?? [], hostId ? [hostId] : [])
    // Only pools that store files can hold images, and the overlays of updates.
    .filter(({ state }) => state.content.includes(isReplica ? 'volumes' : 'images'))
  const mapDisk = (id: string, poolId: string) =>
    onChange({
      diskMappings: [...value.diskMappings.filter(each => each.id !== id), ...(poolId ? [{ id, poolId }] : [])],
    })
  const isLocal = (id: string | null) => id === null || pools.some(pool => pool.id === id && pool.state.default)
  return (
    <>
      <Field
        label="Pool"
        hint={
          isReplica
            ? 'The disks are moved to another pool at once.'
            : 'A disk that gets another pool is copied again by the next update.'
        }
      >
        <Select
          options={[{ value: '', label: 'Local storage' }, ...pools.filter(({ id }) => !isLocal(id)).map(poolOption)]}
          value={isLocal(value.poolId) ? '' : (value.poolId ?? '')}
          onChange={id => onChange({ poolId: id || null })}
        />
      </Field>
      {disks.length > 1 &&
        pools.length > 1 &&
        disks.map(({ id, label }) => (
          <Field key={id} label={`Pool for ${label}`}>
            <Select
              options={[{ value: '', label: 'As above' }, ...pools.map(poolOption)]}
              value={value.diskMappings.find(each => each.id === id)?.poolId ?? ''}
              onChange={poolId => mapDisk(id, poolId)}
            />
          </Field>
        ))}
      {networks.length > 0 && <NetworkFields value={value} hostId={hostId} networks={networks} onChange={onChange} />}
      {!isReplica && (
        <Section title="Updates">
          <NumberField
            label="Alert when behind by"
            hint="Allow for the interval of the source's backup job."
            suffix="hours"
            max={8760}
            value={value.maxLagHours}
            onChange={maxLagHours => onChange({ maxLagHours })}
          />
          <NumberField
            label="Bandwidth limit"
            hint="Empty for none."
            suffix="MiB/s"
            max={100_000}
            value={value.bandwidthMiBps}
            onChange={bandwidthMiBps => onChange({ bandwidthMiBps })}
          />
        </Section>
      )}
    </>
  )
}
