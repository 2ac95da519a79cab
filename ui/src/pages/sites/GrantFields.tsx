import { useQuery } from '@tanstack/react-query'
import type { Site } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { AmountFields, amountsOf, amountTexts, whyNotAmounts } from '../../forms/amounts.tsx'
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

const MAX_POOLS = 100
export const NOTHING: Grant = { role: null, replicas: null }

/** It allows failover and failback. Without a role, a compromised site cannot delete its replicas. */
export function usePreset(): Grant | undefined {
  const { data: pools, isPending } = useQuery(queries.pools())
  if (isPending) return undefined
  // A VM fails back into the pools that it has left.
  const usable = (pools ?? []).filter(({ state }) => state.content.includes('volumes'))
  const poolIds = usable.slice(0, MAX_POOLS).map(({ id }) => id)
  if (poolIds.length === 0) return NOTHING
  return { role: null, replicas: { poolIds, maxBytes: null, failback: true } }
}

export const grantDraft = ({ role, replicas }: Grant) => ({
  role,
  failback: replicas === null || replicas.failback === true,
  takesReplicas: replicas !== null,
  poolIds: replicas?.poolIds ?? [],
  ...amountTexts(LIMIT, { maxBytes: replicas?.maxBytes ?? null }),
})
type Draft = ReturnType<typeof grantDraft>

export const grantOf = ({ role, takesReplicas, poolIds, failback, ...limit }: Draft): Grant => ({
  role,
  replicas: takesReplicas ? { poolIds, failback, ...amountsOf(LIMIT, limit) } : null,
})

export function whyNotGrant(draft: Draft): string | null {
  if (!draft.takesReplicas) return null
  return draft.poolIds.length === 0 ? 'Choose a pool for replicas' : whyNotAmounts(LIMIT, draft)
}

/** The fields for what another site may do at this one. */
export function GrantFields({ value, onChange }: { value: Draft; onChange: (part: Partial<Draft>) => void }) {
  const { role, takesReplicas, poolIds, failback } = value
  const pools = useQuery(queries.pools()).data
  const onlyPool = pools?.length === 1 && { poolIds: pools.map(({ id }) => id) }
  const items = pools?.toSorted(byName).map(({ id, name, state }) => ({
    value: id,
    label: name,
    description: `${formatBytes(state.availableBytes)} free`,
  }))
  return (
    <>
      <Field
        label="Role of its users here"
        hint={
          role === 'administrator' && takesReplicas
            ? 'Whoever takes over that site can then delete its replicas here. Disaster recovery needs no role.'
            : 'Each user gets the lower of this role and their own.'
        }
      >
        <Select
          options={ROLES}
          value={role ?? 'none'}
          onChange={next => onChange({ role: next === 'none' ? null : next })}
        />
      </Field>
      <Checkbox
        label="Accept replicas of its VMs"
        checked={takesReplicas}
        onChange={takesReplicas => onChange({ takesReplicas, ...onlyPool })}
      />
      {takesReplicas && (
        <>
          <MultiPicker
            label="Pools for replicas"
            nouns={['pool', 'pools']}
            items={items}
            value={poolIds}
            onChange={poolIds => onChange({ poolIds })}
          />
          <AmountFields fields={LIMIT} value={value} onChange={onChange} />
          <Checkbox
            label="Allow a failback"
            hint="It can turn the VMs that have failed over to it into replicas, which overwrites their disks here."
            checked={failback}
            onChange={failback => onChange({ failback })}
          />
        </>
      )}
    </>
  )
}
