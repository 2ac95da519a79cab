import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import type { Pool } from '../../api/types.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { formatBytes } from '../../util/units.ts'

type Props = {
  /** What will be stored. */
  content: Pool['state']['content'][number]
  /** null for the default pool. */
  value: string | null
  onChange: (poolId: string) => void
}

const labelOf = ({ name, config, state }: Pool) =>
  state.status === 'offline'
    ? `${name} (${state.locked ? 'locked' : 'offline'})`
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
export function PoolField({ content, value, onChange }: Props) {
  const pools = (useQuery(queries.pools()).data ?? []).filter(pool => pool.state.content.includes(content))
  if (pools.length < 2) return null
  const options = pools.map(poolOption)
  return (
    <Field label="Pool">
      <Select options={options} value={value ?? pools.find(pool => pool.state.default)?.id ?? ''} onChange={onChange} />
    </Field>
  )
}
