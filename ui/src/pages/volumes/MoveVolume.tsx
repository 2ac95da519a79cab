import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Volume } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { useAction } from '../../components/useAction.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { withOutcomes } from '../../plan/start-each.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOption } from './PoolField.tsx'
import { type Provisioning, ProvisioningField } from './ProvisioningField.tsx'
import { useDiskMove } from './useDiskMove.ts'
import { volumeApi } from './volume-api.ts'
import { isOn } from './volume-rules.ts'

/** Moves a volume to another pool of its host. */
export function MoveVolume({ volume, onClose }: { volume: Volume; onClose: () => void }) {
  const pools = useQuery(queries.pools()).data ?? []
  const user = useQuery(queries.vms()).data?.find(vm => vm.id === volume.state.attachedTo?.id)
  const [chosen, setChosen] = useState('')
  const [provisioning, setProvisioning] = useState<Provisioning | null>(null)
  const current = pools.find(pool => pool.id === volume.config.poolId)
  const others = pools.filter(
    ({ id, config }) => id !== current?.id && (config.shared || config.hostId === current?.config.hostId),
  )
  const { steps, dialog } = useDiskMove([{ id: volume.id, name: volume.name, volumeIds: [volume.id] }], chosen)
  const move = useAction({
    title: `Move ${volume.name}`,
    run: async () => {
      const { taskId } = await volumeApi.move(volume.id, { poolId: chosen, ...(provisioning && { provisioning }) })
      return { steps: withOutcomes(steps, () => ({ taskId })) }
    },
    refresh: [['volumes'], ['pools'], ['tasks']],
    quiet: true,
  })
  return (
    <PlanDialog
      {...dialog}
      onClose={onClose}
      title={`Move ${volume.name}`}
      description={`It is copied to the other pool, then deleted from this one. ${isOn(user) ? `${user.name} keeps running, but cannot be changed or stopped in the meantime.` : 'Its VM cannot be started in the meantime.'}`}
      reason={others.length === 0 ? 'Its host has no other pool' : dialog.reason}
      submit={move}
      started={move.data}
    >
      <Field label="Pool">
        <Select
          options={others.map(poolOption)}
          value={chosen}
          onChange={poolId => {
            setChosen(poolId)
            setProvisioning(null)
          }}
          placeholder="Choose a pool"
        />
      </Field>
      {!isOn(user) && (
        <ProvisioningField
          poolId={chosen}
          value={provisioning ?? volume.config.provisioning ?? 'thin'}
          onChange={setProvisioning}
        />
      )}
    </PlanDialog>
  )
}
