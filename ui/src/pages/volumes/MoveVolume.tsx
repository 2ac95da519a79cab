import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useId, useState } from 'react'
import { queries } from '../../api/queries.ts'
import type { Volume } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Select } from '../../ui/Select.tsx'
import { UnencryptedNotice } from '../pools/UnencryptedNotice.tsx'
import { poolOption } from './PoolField.tsx'
import { type Provisioning, ProvisioningField } from './ProvisioningField.tsx'
import { volumeApi } from './volume-api.ts'
import { isOn } from './volume-rules.ts'

/** Moves a volume to another pool of its host. */
export function MoveVolume({ volume, onClose }: { volume: Volume; onClose: () => void }) {
  const pools = useQuery(queries.pools()).data ?? []
  const user = useQuery(queries.vms()).data?.find(vm => vm.id === volume.state.attachedTo?.id)
  const [chosen, setChosen] = useState('')
  const [provisioning, setProvisioning] = useState<Provisioning | null>(null)
  const formId = useId()
  const current = pools.find(pool => pool.id === volume.config.poolId)
  const others = pools.filter(
    ({ id, config }) => id !== current?.id && (config.shared || config.hostId === current?.config.hostId),
  )
  const move = useAction({
    title: `Move ${volume.name}`,
    run: () => volumeApi.move(volume.id, { poolId: chosen, ...(provisioning && { provisioning }) }),
    done: `Moving ${volume.name}`,
    refresh: [['volumes'], ['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = others.length === 0 ? 'Its host has no other pool' : chosen === '' ? 'Choose a pool' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) move.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Move ${volume.name}`}
      description={`It is copied to the other pool, then deleted from this one. ${isOn(user) ? `${user.name} keeps running, but cannot be changed or stopped in the meantime.` : 'Its VM cannot be started in the meantime.'}`}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={move.isPending} disabledReason={reason}>
            Move
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-3">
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
        <UnencryptedNotice volumeIds={[volume.id]} poolId={chosen} />
        <FormError error={move.error} />
      </form>
    </Modal>
  )
}
