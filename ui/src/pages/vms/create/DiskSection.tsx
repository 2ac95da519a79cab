import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { PoolField } from '../../volumes/PoolField.tsx'
import { ProvisioningField } from '../../volumes/ProvisioningField.tsx'
import { SHARED_POOL_LABEL, useProtectedPool } from '../../volumes/useProtectedPool.ts'
import { leastGiB } from './draft.ts'
import type { VmCreateForm } from './useVmCreate.ts'

const SPACE = {
  thin: 'Uses pool space only as the guest writes data.',
  thick: 'The full size is reserved in the pool immediately.',
} as const

/** The first disk. */
export function DiskSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, image, warnings, placement, isCluster } = form
  const protectedPool = useProtectedPool()
  const copied = draft.source === 'image'
  const least = copied && image ? `The image needs at least ${leastGiB(image.state.virtualSizeBytes)} GiB. ` : ''
  return (
    <Card title="Disk">
      <div className="flex flex-col gap-3">
        {!copied && (
          <Checkbox
            label="Add a disk"
            hint="Without a disk, the VM boots from CD/DVD or the network and keeps no data."
            checked={draft.withDisk}
            onChange={withDisk => dispatch({ type: 'set', values: { withDisk } })}
          />
        )}
        {(copied || draft.withDisk) && (
          <>
            <Field
              label="Size"
              error={form.errorOf('diskGiB')}
              hint={warnings.diskGiB ?? `${least}${SPACE[draft.provisioning]}`}
              className="max-w-50"
            >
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
          </>
        )}
      </div>
    </Card>
  )
}
