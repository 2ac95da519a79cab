import { useState } from 'react'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { TypedPhrase } from '../../ui/TypedPhrase.tsx'

/** The choices of an undo and of a reversal, for a plan and for a single VM. */

const FATES = [
  {
    value: 'keep',
    label: 'Keep the changes',
    description: 'The VMs here shut down and stay locked, so you can clone them. Nothing is replicated yet.',
  },
  {
    value: 'discard',
    label: 'Discard the changes',
    description: 'The VMs here become replicas again. Only the differences are sent.',
  },
] as const

/** Discarding is confirmed by typing `name`. */
export function useUndo(name: string) {
  const [fate, setFate] = useState<'keep' | 'discard'>('keep')
  const [typed, setTyped] = useState('')
  const discardChanges = fate === 'discard'
  const fields = (
    <>
      <RadioCards label="Changes since the failover" columns={2} cards={FATES} value={fate} onChange={setFate} />
      {discardChanges && (
        <Notice tone="warn" title="All that was written here since the failover is lost">
          That includes snapshots. Until the disks have been compared, this site has no copy that it could start.
        </Notice>
      )}
      {discardChanges && <TypedPhrase ref={null} phrase={name} typed={typed} onChange={setTyped} />}
    </>
  )
  const dialog = {
    title: `Undo the failover of ${name}`,
    description:
      'The former site goes on with its own VMs, as they were before the failover. To take the changes along, reverse the replication instead.',
    action: 'Undo failover',
    danger: true,
    reason: !discardChanges || typed === name ? null : `Type ${name} to confirm`,
  }
  return { body: { discardChanges }, fields, dialog }
}

export function useReversal(name: string) {
  const [discardChanges, setDiscard] = useState(false)
  const [confirmed, setConfirmed] = useState(false)
  const fields = (
    <>
      <Notice tone="warn">Until the disks have been compared, the former site has no copy that it could start.</Notice>
      <Checkbox
        label="I have checked that the VMs work here"
        hint="Required for VMs whose guest agent does not respond, because their former disks are overwritten."
        checked={confirmed}
        onChange={setConfirmed}
      />
      <Checkbox
        label="Discard what only the superseded VMs have"
        hint="Their snapshots and, after an unplanned failover, their last writes. Also required for VMs that are protected there."
        checked={discardChanges}
        onChange={setDiscard}
      />
    </>
  )
  const dialog = {
    title: `Reverse the replication of ${name}`,
    description:
      'The superseded VMs at the former site become replicas, and only the differences are sent. That site gets a matching plan: to fail back, run its planned failover.',
    action: 'Reverse replication',
    danger: discardChanges,
  }
  return { body: { confirmed, discardChanges }, fields, dialog }
}
