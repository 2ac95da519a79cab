import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { whyNoHotPlug } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { PoolField } from '../../volumes/PoolField.tsx'
import { type Provisioning, ProvisioningField } from '../../volumes/ProvisioningField.tsx'
import { SHARED_POOL_LABEL, useProtectedPool } from '../../volumes/useProtectedPool.ts'
import { leastGiB, wholeNumber } from '../create/draft.ts'
import { DISK_PROBLEM } from '../create/validate.ts'
import { type DiskRequest, type VmDisk, vmApi } from '../vm-api.ts'
import { isOn } from '../vm-state.ts'
import { BUS_OPTIONS, busHint } from './device-options.ts'

type Source = 'new' | 'image' | 'volume'
type Draft = {
  source: Source
  sizeGiB: string
  imageId: string | null
  volumeId: string | null
  poolId: string | null
  provisioning: Provisioning
  bus: VmDisk['bus']
}

/** Errors of the draft, or the request for a valid one. */
function check(draft: Draft, imageBytes: number | undefined): { problem: string } | { request: DiskRequest } {
  const { source, bus, volumeId, imageId } = draft
  if (source === 'volume') return volumeId === null ? { problem: 'Choose a volume' } : { request: { volumeId, bus } }
  const sizeGiB = wholeNumber(draft.sizeGiB)
  if (!isWithin(sizeGiB, LIMITS.diskGiB)) return { problem: DISK_PROBLEM }
  const target = {
    bus,
    ...(draft.poolId !== null && { poolId: draft.poolId }),
    ...(draft.provisioning === 'thick' && { provisioning: draft.provisioning }),
  }
  if (source === 'new') return { request: { sizeGiB, imageId: null, ...target } }
  if (imageId === null) return { problem: 'Choose an image' }
  const least = leastGiB(imageBytes ?? 0)
  return sizeGiB < least
    ? { problem: `The image needs at least ${least} GiB` }
    : { request: { sizeGiB, imageId, ...target } }
}

/** Adds a disk to a VM, even while it is running: a new one, a copy of an image, or an existing volume. */
export function AddDisk({ vm, onClose }: { vm: Vm; onClose: () => void }) {
  const [draft, setDraft] = useState<Draft>({
    source: 'new',
    sizeGiB: '20',
    imageId: null,
    volumeId: null,
    poolId: null,
    provisioning: 'thin',
    bus: 'virtio',
  })
  const [first] = vm.config.disks
  const protectedPool = useProtectedPool()
  const automaticLabel = first ? 'Automatic: the pool of the first disk' : protectedPool && SHARED_POOL_LABEL
  const set = (values: Partial<Draft>) => setDraft(current => ({ ...current, ...values }))
  const images = useQuery(queries.images()).data?.filter(image => image.state.kind === 'disk') ?? []
  const volumes = useQuery(queries.volumes()).data ?? []
  const free = volumes.filter(volume => volume.state.attachedTo === null && volume.state.phase === 'ready')
  const image = images.find(each => each.id === draft.imageId)
  const busProblem = isOn(vm) ? whyNoHotPlug(draft.bus) : undefined
  const checked = busProblem ? { problem: busProblem } : check(draft, image?.state.virtualSizeBytes)
  const add = useAction({
    title: 'Add disk',
    run: (request: DiskRequest) => vmApi.addDisk(vm.id, request),
    done: `Adding a disk to ${vm.name}`,
    refresh: [['vms'], ['volumes'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const errors = fieldErrors(add.error)
  const submit = () => {
    if ('request' in checked) add.mutate(checked.request)
  }
  return (
    <FormDialog
      onClose={onClose}
      title="Add disk"
      description={vm.name}
      action="Add disk"
      reason={'problem' in checked ? checked.problem : null}
      submit={add}
      onSubmit={submit}
    >
      <RadioCards
        label="Content"
        columns={1}
        value={draft.source}
        onChange={source => set({ source })}
        cards={[
          { value: 'new', label: 'Empty', description: 'A new volume.' },
          {
            value: 'image',
            label: 'Copy of an image',
            description: 'A new volume with the content of a disk image.',
            disabledReason: images.length === 0 ? 'There is no disk image yet.' : undefined,
          },
          {
            value: 'volume',
            label: 'Existing volume',
            description: 'A volume that no other VM uses.',
            disabledReason: free.length === 0 ? 'There is no unused volume.' : undefined,
          },
        ]}
      />
      {draft.source === 'image' && (
        <Field label="Image" error={errors.imageId}>
          <Combobox
            items={images.map(each => ({
              value: each.id,
              label: each.name,
              description: `${formatBytes(each.state.virtualSizeBytes)} disk`,
            }))}
            value={draft.imageId}
            onChange={imageId => set({ imageId })}
            placeholder="Choose an image"
          />
        </Field>
      )}
      {draft.source === 'volume' ? (
        <Field label="Volume" error={errors.volumeId}>
          <Combobox
            items={free.map(each => ({
              value: each.id,
              label: each.name,
              description: formatBytes(each.config.sizeBytes),
            }))}
            value={draft.volumeId}
            onChange={volumeId => set({ volumeId })}
            placeholder="Choose a volume"
          />
        </Field>
      ) : (
        <Field
          label="Size"
          error={errors.sizeGiB}
          hint={image && `At least ${leastGiB(image.state.virtualSizeBytes)} GiB.`}
        >
          <Input
            inputMode="numeric"
            suffix="GiB"
            value={draft.sizeGiB}
            onChange={event => set({ sizeGiB: event.target.value })}
          />
        </Field>
      )}
      {draft.source !== 'volume' && (
        <>
          <PoolField
            content="volumes"
            hostId={vm.state.hostId}
            automaticLabel={automaticLabel}
            value={draft.poolId}
            onChange={poolId => set({ poolId, provisioning: 'thin' })}
          />
          <ProvisioningField
            poolId={draft.poolId ?? first?.poolId ?? protectedPool?.id ?? null}
            value={draft.provisioning}
            onChange={provisioning => set({ provisioning })}
          />
        </>
      )}
      <Field label="Bus" error={busProblem ?? errors.bus} hint={busHint(draft.bus)}>
        <Select options={BUS_OPTIONS} value={draft.bus} onChange={bus => set({ bus })} />
      </Field>
    </FormDialog>
  )
}
