import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Site } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { useAmounts } from '../../components/useAmounts.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { Select } from '../../ui/Select.tsx'
import { byName } from '../../util/sort.ts'
import { formatBytes } from '../../util/units.ts'

type Grant = Site['config']['accepts']

const ROLES = [
  { value: 'none', label: 'No access' },
  { value: 'viewer', label: 'Viewer: see VMs, hosts and alerts' },
  { value: 'operator', label: 'Operator: also start and stop VMs, and open consoles' },
  { value: 'administrator', label: 'Administrator: change everything but accounts and keys' },
] as const

const LIMIT = { maxBytes: { label: 'Space for replicas', empty: 'No limit', suffix: 'GiB', scale: 1024 ** 3 } }

/** The fields for what another site may do at this one. */
export function useGrant(initial: Grant) {
  const pools = useQuery(queries.pools()).data ?? []
  const [role, setRole] = useState(initial.role)
  const [takesReplicas, setTakesReplicas] = useState(initial.replicas !== null)
  const [chosen, setChosen] = useState(initial.replicas?.poolIds)
  const limit = useAmounts(LIMIT, { maxBytes: initial.replicas?.maxBytes ?? null })
  const poolIds = chosen ?? (pools.length === 1 ? pools.map(({ id }) => id) : [])
  const accepts: Grant = { role, replicas: takesReplicas ? { poolIds, ...limit.values } : null }
  const incomplete = poolIds.length === 0 ? 'Choose a pool for replicas' : limit.reason
  const items = pools.toSorted(byName).map(({ id, name, state }) => ({
    value: id,
    label: name,
    description: `${formatBytes(state.availableBytes)} free`,
  }))
  return {
    accepts,
    reason: takesReplicas ? incomplete : null,
    inputs: (
      <>
        <Field label="Role of its users here" hint="Each user gets the lower of this role and their own.">
          <Select options={ROLES} value={role ?? 'none'} onChange={next => setRole(next === 'none' ? null : next)} />
        </Field>
        <Checkbox label="Accept replicas of its VMs" checked={takesReplicas} onChange={setTakesReplicas} />
        {takesReplicas && (
          <>
            <MultiPicker
              label="Pools for replicas"
              nouns={['pool', 'pools']}
              items={items}
              value={poolIds}
              onChange={setChosen}
            />
            {limit.inputs}
          </>
        )}
      </>
    ),
  }
}
