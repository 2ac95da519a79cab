import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { migrationSettings, placementRules } from '../../../api/placement-queries.ts'
import { queries } from '../../../api/queries.ts'
import { useShownNames } from '../../../api/useShownNames.ts'
import { HostLoad } from '../../../components/HostLoad.tsx'
import { PlanDialog } from '../../../plan/PlanDialog.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { byName } from '../../../util/sort.ts'
import { formatBytes, plural } from '../../../util/units.ts'
import { tieWarnings } from '../../cluster/placement/ties.ts'
import { BANDWIDTH_ERROR, parseBandwidth } from './bandwidth.ts'
import { migrateLabel, migrationPlan } from './migration-plan.ts'
import { type Candidate, type Choice, hostsFor, type MovePlan, planMove } from './move-plan.ts'
import { useCandidates, useMove } from './useMove.ts'

const AUTOMATIC = 'automatic'

function HostChoice({
  candidates,
  choice,
  onChange,
}: {
  candidates: readonly Candidate[]
  choice: Choice
  onChange: (hostId: string | null) => void
}) {
  const hosts = useQuery(queries.hosts()).data ?? []
  const loadOf = (hostId: string) => {
    const host = hosts.find(({ id, state }) => id === hostId && state.status === 'online')
    return host && <HostLoad host={host} />
  }
  const automatic = planMove(candidates, { hostId: null, poolId: null })
  const [only] = candidates
  const best = only?.options.hosts.find(({ id }) => id === only.options.bestHostId)?.name
  const isSingle = candidates.length === 1
  return (
    <RadioCards
      label="Host"
      columns={1}
      cards={[
        {
          value: AUTOMATIC,
          label: 'Choose automatically',
          description:
            isSingle && best
              ? `Least loaded host with capacity: ${best}`
              : 'Least loaded host with capacity for each VM',
          ...(automatic.able.length === 0 && { disabledReason: 'No host is eligible at the moment' }),
        },
        ...hostsFor(candidates).map(({ id, name, problem }) => ({
          value: id,
          label: name,
          aside: loadOf(id),
          ...(problem !== null && { disabledReason: problem }),
        })),
      ]}
      value={choice.hostId ?? AUTOMATIC}
      onChange={value => onChange(value === AUTOMATIC ? null : value)}
    />
  )
}

function Pool({ plan, onChange }: { plan: MovePlan; onChange: (poolId: string) => void }) {
  return (
    <Field label="Pool for the disks" hint="They are then deleted from the source host.">
      <Select
        options={plan.pools.toSorted(byName).map(({ id, name, availableBytes }) => ({
          value: id,
          label: `${name} (${formatBytes(availableBytes)} free)`,
        }))}
        value={plan.poolId ?? ''}
        onChange={onChange}
      />
    </Field>
  )
}

function Bandwidth({ text, onChange }: { text: string; onChange: (text: string) => void }) {
  const limit = useQuery(migrationSettings()).data?.bandwidthMiBPerSecond
  return (
    <Field
      label="Bandwidth limit"
      hint="For each VM. Enter 0 for no limit."
      error={parseBandwidth(text) === null ? BANDWIDTH_ERROR : undefined}
    >
      <Input
        inputMode="decimal"
        suffix="MiB/s"
        placeholder={limit === undefined ? '' : `Cluster setting: ${limit || 'no limit'}`}
        value={text}
        onChange={event => onChange(event.target.value)}
      />
    </Field>
  )
}

export type MigrateProps = {
  vms: readonly Vm[]
  /** The target that is selected at first. */
  hostId?: string | undefined
  /** The choice between this cluster and other sites. */
  destination?: ReactNode
  onClose: () => void
  /** Called when the dialog closes after it has started migrations. */
  onMoved?: (() => void) | undefined
}

/** Migrates VMs to another host of the cluster. */
export function MoveToHost({ hostId, destination, onClose, onMoved, ...props }: MigrateProps) {
  // Callers pass the VMs that can be migrated, which they no longer are once this has started.
  const [vms] = useState(props.vms)
  const [choice, setChoice] = useState<Choice>({ hostId: hostId ?? null, poolId: null })
  const [start, setStart] = useState(false)
  const [postCopy, setPostCopy] = useState(false)
  const [bandwidthText, setBandwidth] = useState('')
  const move = useMove()
  const check = useCandidates(vms, !move.isPending && !move.isSuccess)
  const images = useQuery(queries.images()).data ?? []
  const candidates = check.data ?? []
  const withShownName = useShownNames('pools')
  const planned = planMove(candidates, choice)
  const plan = { ...planned, pools: planned.pools.map(withShownName) }
  const rules = useQuery(placementRules()).data ?? []
  const all = useQuery({ ...queries.vms(), enabled: rules.length > 0 }).data ?? []
  const warnings = tieWarnings(
    plan.able.map(({ vm }) => vm.id),
    all,
    rules,
  )
  const shown = { ...migrationPlan(plan, choice.hostId, images), warnings }
  const noPool =
    plan.copiedDisks > 0 && plan.poolId === null
      ? 'They have no target pool in common: migrate them one at a time'
      : null
  const hasTraffic = plan.live.length > 0 || plan.copiedDisks > 0
  const bandwidth = hasTraffic ? parseBandwidth(bandwidthText) : undefined
  const isShared = plan.pools.find(({ id }) => id === plan.poolId)?.shared === true
  const canPostCopy = plan.live.some(({ options }) => options.copies.length === 0 || isShared)
  const invalid = noPool ?? (bandwidth === null ? 'Correct the bandwidth limit' : null)
  return (
    <PlanDialog
      title={`Migrate ${vms.length === 1 ? vms[0]?.name : plural(vms.length, 'VM')}`}
      check={check}
      plan={check.data && shown}
      action={migrateLabel(plan)}
      danger={plan.shutDown.length > 0}
      reason={plan.able.length === 0 ? 'Remove the obstacles first' : invalid}
      submit={move}
      onSubmit={() =>
        move.mutate({
          plan,
          steps: shown.steps,
          hostId: choice.hostId,
          start,
          postCopy: postCopy && canPostCopy,
          bandwidth: bandwidth ?? undefined,
        })
      }
      started={move.data}
      onClose={() => {
        onClose()
        if (move.isSuccess) onMoved?.()
      }}
    >
      {destination}
      {candidates.some(({ options }) => options.problem === null) && (
        <div className="-m-1 max-h-64 overflow-y-auto p-1">
          <HostChoice candidates={candidates} choice={choice} onChange={hostId => setChoice({ ...choice, hostId })} />
        </div>
      )}
      <div className="grid gap-4 empty:hidden sm:auto-cols-fr sm:grid-flow-col">
        {plan.copiedDisks > 0 && <Pool plan={plan} onChange={poolId => setChoice({ ...choice, poolId })} />}
        {hasTraffic && <Bandwidth text={bandwidthText} onChange={setBandwidth} />}
      </div>
      {canPostCopy && (
        <Checkbox
          label="Allow post-copy"
          hint="A guest that changes its memory faster than it is sent then moves before all of it has arrived. Until it has, the failure of either host crashes the guest, and a broken link freezes it."
          checked={postCopy}
          onChange={setPostCopy}
        />
      )}
      {plan.able.length > plan.live.length + plan.shutDown.length && (
        <Checkbox label="Start after migration" checked={start} onChange={setStart} />
      )}
    </PlanDialog>
  )
}
