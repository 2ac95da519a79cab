import { type FormEvent, useId, useState } from 'react'
import type { Pool } from '../api/types.ts'
import { Button } from '../ui/Button.tsx'
import { Field } from '../ui/Field.tsx'
import { Modal } from '../ui/Modal.tsx'
import { Select } from '../ui/Select.tsx'
import { plural } from '../util/units.ts'
import { UnencryptedNotice } from './pools/UnencryptedNotice.tsx'
import { NameList, SkippedNotice } from './vms/NameList.tsx'
import { poolOption } from './volumes/PoolField.tsx'

type Props = {
  action: 'Move' | 'Copy'
  noun: string
  description: string
  names: readonly string[]
  /** Number of selected items that are skipped. */
  skipped: number
  pools: readonly Pool[]
  /** The current pools of the selected volumes; absent for images. */
  volumeIds?: readonly string[]
  onClose: () => void
  onChoose: (poolId: string) => void
}

/** Asks for the pool to which the selected volumes or images are moved or copied. */
export function BulkToPool({ action, noun, description, names, skipped, pools, volumeIds, onClose, onChoose }: Props) {
  const [poolId, setPoolId] = useState('')
  const formId = useId()
  const reason = pools.length === 0 ? 'Their hosts share no other pool' : poolId === '' ? 'Choose a pool' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) onChoose(poolId)
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`${action} ${plural(names.length, noun)} to another pool`}
      description={description}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" disabledReason={reason}>
            {action}
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <NameList names={names} />
        <SkippedNotice count={skipped} noun={noun} />
        <Field label="Pool">
          <Select options={pools.map(poolOption)} value={poolId} onChange={setPoolId} placeholder="Choose a pool" />
        </Field>
        {volumeIds && <UnencryptedNotice volumeIds={volumeIds} poolId={poolId} />}
      </form>
    </Modal>
  )
}
