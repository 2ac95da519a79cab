import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useId, useState } from 'react'
import { queries } from '../../api/queries.ts'
import type { Vm } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Select } from '../../ui/Select.tsx'
import { plural } from '../../util/units.ts'
import { UnencryptedNotice } from '../pools/UnencryptedNotice.tsx'
import { poolOption } from '../volumes/PoolField.tsx'
import { inBulk, reportBulk } from './bulk.ts'
import { vmApi } from './vm-api.ts'
import { poolsOfHosts } from './vm-pools.ts'
import { isOn } from './vm-state.ts'

/** Whether there are several pools for the disks of VMs. */
export const useHasOtherPools = (): boolean =>
  (useQuery(queries.pools()).data ?? []).filter(({ state }) => state.content.includes('volumes')).length > 1

interface Props {
  vms: readonly Vm[]
  onClose: () => void
  onMoved?: () => void
}

/** Moves all disks of VMs to another pool, which their hosts use. */
export function MoveToPool({ vms, onClose, onMoved }: Props) {
  const pools = useQuery(queries.pools()).data ?? []
  const volumes = useQuery(queries.volumes()).data ?? []
  const [poolId, setPoolId] = useState('')
  const formId = useId()
  const common = poolsOfHosts(
    pools,
    vms.map(vm => vm.state.hostId),
  )
  const used = new Set(vms.flatMap(vm => vm.config.disks.map(disk => disk.volumeId)))
  const current = new Set(volumes.filter(({ id }) => used.has(id)).map(({ config }) => config.poolId))
  const others = common.filter(({ id }) => current.size !== 1 || !current.has(id))
  const move = useAction({
    title: 'Move to another pool',
    run: async () => {
      const [only] = vms
      // With a single VM, the dialog stays open and shows why it was refused.
      if (only !== undefined && vms.length === 1) return await vmApi.moveDisks(only.id, poolId)
      reportBulk(await inBulk(vms, vm => vmApi.moveDisks(vm.id, poolId)), 'Moving')
    },
    refresh: [['vms'], ['volumes'], ['pools'], ['tasks']],
    onSuccess: () => {
      onClose()
      onMoved?.()
    },
    quiet: true,
  })
  const none = vms.length === 1 ? 'Its host has no other pool' : 'Their hosts share no other pool'
  const reason = others.length === 0 ? none : poolId === '' ? 'Choose a pool' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) move.mutate()
  }
  const what = vms.length === 1 ? (vms[0]?.name ?? '') : plural(vms.length, 'VM')
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Move ${what} to another pool`}
      description={`All disks are copied, then deleted from their current pool. ${vms.some(isOn) ? 'Running VMs keep running, but cannot be changed or stopped in the meantime.' : ''}`}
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
          <Select options={others.map(poolOption)} value={poolId} onChange={setPoolId} placeholder="Choose a pool" />
        </Field>
        <UnencryptedNotice volumeIds={[...used]} poolId={poolId} />
        <FormError error={move.error} />
      </form>
    </Modal>
  )
}
