import { useQuery } from '@tanstack/react-query'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { defaultHostId } from '../../api/useComputeHosts.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { formatBytes } from '../../util/units.ts'

type Props = {
  /** What will be stored. */
  content: Pool['state']['content'][number]
  /** null for the default pool. */
  value: string | null
  /** The host that needs it: pools of other hosts are left out. By default all are offered. */
  hostId?: string | undefined
  /** The cluster chooses the host, so the default pool is not known yet. */
  isPlaced?: boolean
  /** The service chooses among the pools unless the user does, and this says how. */
  automaticLabel?: string | undefined
  onChange: (poolId: string | null) => void
}

const labelOf = ({ name, config, state }: Pool) =>
  state.status === 'offline'
    ? `${name} (${state.locked ? 'locked' : state.connecting ? 'connecting' : 'offline'})`
    : config.maintenance
      ? `${name} (maintenance)`
      : `${name} (${state.encrypted ? 'encrypted, ' : ''}${formatBytes(state.availableBytes)} free)`

/** An option for a pool. */
export const poolOption = (pool: Pool) => ({
  value: pool.id,
  label: labelOf(pool),
  disabled: pool.state.status !== 'online' || pool.config.maintenance === true,
})

/** Chooses a pool for a new resource. With a single pool, nothing is shown. */
export function PoolField({ content, value, hostId, isPlaced: isPlacedByCluster, automaticLabel, onChange }: Props) {
  // Members of projects use the local storage of hosts without seeing it.
  const seesHosts = useMayEverywhere('hosts:read')
  const isPlaced = isPlacedByCluster || automaticLabel !== undefined || !seesHosts
  const cluster = useQuery(queries.cluster()).data
  const isOn = ({ config }: Pool, id: string | undefined) => !cluster?.id || id === undefined || config.hostId === id
  const pools = (useQuery(queries.pools()).data ?? []).filter(
    pool => pool.state.content.includes(content) && (pool.config.shared || pool.id === value || isOn(pool, hostId)),
  )
  if (pools.length < (seesHosts ? 2 : 1)) return null
  // Each host has a default pool, and a request without a pool gets that of the host that carries it out.
  const preset = isPlaced
    ? undefined
    : pools.find(pool => pool.state.default && isOn(pool, hostId ?? (cluster && defaultHostId(cluster))))
  const automatic = isPlaced
    ? [{ value: '', label: automaticLabel ?? (seesHosts ? 'Automatic: local storage of its host' : 'Automatic') }]
    : []
  return (
    <Field label="Pool">
      <Select
        options={[...automatic, ...pools.map(poolOption)]}
        value={value ?? preset?.id ?? ''}
        onChange={id => onChange(id || null)}
      />
    </Field>
  )
}
