import { useState } from 'react'
import type { Pool } from '../../../mgmt/api-types.ts'
import { FormDialog } from '../components/FormDialog.tsx'
import { Field } from '../ui/Field.tsx'
import { Select } from '../ui/Select.tsx'
import { plural } from '../util/units.ts'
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
  onClose: () => void
  onChoose: (poolId: string) => void
}

/** Asks for the pool to which the selected volumes or images are moved or copied. */
export function BulkToPool({ action, noun, description, names, skipped, pools, onClose, onChoose }: Props) {
  const [poolId, setPoolId] = useState('')
  const reason = pools.length === 0 ? 'Their hosts share no other pool' : poolId === '' ? 'Choose a pool' : null
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`${action} ${plural(names.length, noun)} to another pool`}
      description={description}
      action={action}
      reason={reason}
      requests={() => onChoose(poolId)}
      onSubmit={() => {
        onClose()
        onChoose(poolId)
      }}
    >
      <NameList names={names} />
      <SkippedNotice count={skipped} noun={noun} />
      <Field label="Pool">
        <Select options={pools.map(poolOption)} value={poolId} onChange={setPoolId} placeholder="Choose a pool" />
      </Field>
    </FormDialog>
  )
}
