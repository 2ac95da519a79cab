import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { PoolField } from '../../volumes/PoolField.tsx'
import { ProvisioningField } from '../../volumes/ProvisioningField.tsx'
import { SHARED_POOL_LABEL, useProtectedPool } from '../../volumes/useProtectedPool.ts'
import type { VmCreateForm } from './useVmCreate.ts'

/** The first disk. */
export function DiskSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, placement, isCluster } = form
  const protectedPool = useProtectedPool()
  const copied = draft.source === 'image'
  return (
    <>
      {!copied && (
        <Checkbox
          label="Add a disk"
          hint={!draft.withDisk && 'Without a disk, the VM boots from CD/DVD or the network and keeps no data.'}
          checked={draft.withDisk}
          onChange={withDisk => dispatch({ type: 'set', values: { withDisk } })}
        />
      )}
      {(copied || draft.withDisk) && (
        <div className="grid gap-3 sm:grid-flow-col sm:auto-cols-fr sm:grid-cols-[7.5rem]">
          <Field label="Disk size" error={form.errorOf('diskGiB')}>
            <Input
              inputMode="numeric"
              suffix="GiB"
              value={draft.diskGiB}
              onChange={event => {
                form.touch('diskGiB')
                dispatch({ type: 'set', values: { diskGiB: event.target.value } })
              }}
            />
          </Field>
          <PoolField
            content="volumes"
            hostId={placement.poolsOf}
            isPlaced={isCluster && placement.poolsOf === undefined}
            automaticLabel={protectedPool && SHARED_POOL_LABEL}
            value={draft.poolId}
            onChange={poolId => dispatch({ type: 'set', values: { poolId, provisioning: 'thin' } })}
          />
          <ProvisioningField
            poolId={draft.poolId ?? protectedPool?.id ?? null}
            value={draft.provisioning}
            onChange={provisioning => dispatch({ type: 'set', values: { provisioning } })}
          />
        </div>
      )}
    </>
  )
}
