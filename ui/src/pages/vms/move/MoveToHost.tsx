import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useId, useState } from 'react'
import { migrationSettings } from '../../../api/placement-queries.ts'
import type { Vm } from '../../../api/types.ts'
import { FormError } from '../../../components/FormError.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Spinner } from '../../../ui/Spinner.tsx'
import { formatBytes, plural } from '../../../util/units.ts'
import { UnencryptedNotice, volumeIdsOf } from '../../pools/UnencryptedNotice.tsx'
import { BlockedVms } from './BlockedVms.tsx'
import { BANDWIDTH_ERROR, parseBandwidth } from './bandwidth.ts'
import { type Candidate, type Choice, hostsFor, type MovePlan, planMove } from './move-plan.ts'
import { RunningVms } from './RunningVms.tsx'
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
          ...(problem !== null && { disabledReason: problem }),
        })),
      ]}
      value={choice.hostId ?? AUTOMATIC}
      onChange={value => onChange(value === AUTOMATIC ? null : value)}
    />
  )
}

/** What happens to the disks. */
function Disks({ plan, onChange }: { plan: MovePlan; onChange: (poolId: string) => void }) {
  if (plan.able.length === 0) return null
  if (plan.copiedDisks === 0)
    return <p className="text-ink-2">Nothing is copied: the disks stay in their shared pools.</p>
  return (
    <Field
      label="Pool for the disks"
      hint={`${plural(plan.copiedDisks, 'disk')} with ${formatBytes(plan.copiedBytes)} in use will be copied to it, then deleted from the source host.`}
    >
      <Select
        options={plan.pools.map(({ id, name, availableBytes }) => ({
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
      hint="For each VM. Leave it empty to use the cluster's setting, or enter 0 for no limit."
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

/** Migrates VMs to another host of the cluster. */
export function MoveToHost({
  vms,
  onClose,
  onMoved,
}: {
  vms: readonly Vm[]
  onClose: () => void
  onMoved?: () => void
}) {
  const { data: candidates, error } = useCandidates(vms)
  const [choice, setChoice] = useState<Choice>({ hostId: null, poolId: null })
  const [start, setStart] = useState(false)
  const [bandwidthText, setBandwidth] = useState('')
  const formId = useId()
  const move = useMove(() => {
    onClose()
    onMoved?.()
  })
  const plan = planMove(candidates ?? [], choice)
  const what = vms.length === 1 ? (vms[0]?.name ?? '') : plural(vms.length, 'VM')
  const noPool =
    plan.copiedDisks > 0 && plan.poolId === null
      ? 'They have no target pool in common: migrate them one at a time'
      : null
  const hasTraffic = plan.live.length > 0 || plan.copiedDisks > 0
  const bandwidth = hasTraffic ? parseBandwidth(bandwidthText) : undefined
  const invalid = noPool ?? (bandwidth === null ? 'Correct the bandwidth limit' : null)
  const reason = candidates === undefined ? 'Loading' : plan.able.length === 0 ? 'Not possible now' : invalid
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) move.mutate({ plan, hostId: choice.hostId, start, bandwidth: bandwidth ?? undefined })
  }
  return (
    <Modal
      open
      onClose={onClose}
      title={`Migrate ${what}`}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={move.isPending} disabledReason={reason}>
            {plan.shutDown.length > 0 ? 'Shut down and migrate' : 'Migrate'}
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        {candidates === undefined && !error && (
          <p className="flex items-center gap-2 text-ink-2">
            <Spinner /> Checking which hosts can run {vms.length === 1 ? 'it' : 'them'}
          </p>
        )}
        {candidates !== undefined && (
          <>
            <BlockedVms candidates={candidates} stays={plan.stays} />
            {candidates.some(({ options }) => options.problem === null) && (
              <HostChoice
                candidates={candidates}
                choice={choice}
                onChange={hostId => setChoice({ ...choice, hostId })}
              />
            )}
            <Disks plan={plan} onChange={poolId => setChoice({ ...choice, poolId })} />
            <UnencryptedNotice volumeIds={volumeIdsOf(vms)} poolId={plan.poolId} />
            {hasTraffic && <Bandwidth text={bandwidthText} onChange={setBandwidth} />}
            <RunningVms plan={plan} />
            {plan.able.length > plan.live.length + plan.shutDown.length && (
              <Checkbox label="Start after migration" checked={start} onChange={setStart} />
            )}
          </>
        )}
        <FormError error={error ?? move.error} />
      </form>
    </Modal>
  )
}
