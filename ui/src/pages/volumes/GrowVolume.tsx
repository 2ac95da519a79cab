import { useState } from 'react'
import type { Vm, Volume } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { formatBytes } from '../../util/units.ts'
import { wholeNumber } from '../vms/create/draft.ts'
import { volumeApi } from './volume-api.ts'

const GIB = 2 ** 30

/** Enlarges a volume. It cannot shrink, because that would cut off data of the guest. */
export function GrowVolume({ volume, vm, onClose }: { volume: Volume; vm?: Vm; onClose: () => void }) {
  const canExtend = vm?.state.guest?.agent === 'responding' && vm.config.guestType !== 'windows'
  const diskId = vm?.config.disks.find(({ volumeId }) => volumeId === volume.id)?.id
  const [extend, setExtend] = useState(false)
  const current = volume.config.sizeBytes
  const least = Math.floor(current / GIB) + 1
  const [text, setText] = useState(String(Math.max(least, Math.ceil((current / GIB) * 1.5))))
  const gib = wholeNumber(text)
  const problem =
    gib === undefined || gib > 65_536
      ? 'Use whole GiB, up to 65,536.'
      : gib < least
        ? `Use ${least} GiB or more: volumes cannot shrink.`
        : null
  const grow = useAction({
    title: `Grow ${volume.name}`,
    async run(sizeBytes: number) {
      await volumeApi.grow(volume.id, sizeBytes)
      if (extend && vm && diskId)
        await api('POST', '/vms/{id}/guest/actions/extend-file-system', { params: { id: vm.id }, body: { diskId } })
    },
    done: `${volume.name} was resized`,
    refresh: [['volumes'], ['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const submit = () => {
    if (gib !== undefined) grow.mutate(gib * GIB)
  }
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Grow ${volume.name}`}
      description={`Current size: ${formatBytes(current)}.${extend ? '' : ' Extend the partition and file system in the guest afterwards.'}`}
      action="Grow"
      reason={problem}
      submit={grow}
      onSubmit={submit}
    >
      <Field label="New size" error={fieldErrors(grow.error).sizeBytes ?? problem}>
        <Input inputMode="numeric" suffix="GiB" value={text} onChange={event => setText(event.target.value)} />
      </Field>
      {canExtend && <Checkbox label="Also extend the file system" checked={extend} onChange={setExtend} />}
    </FormDialog>
  )
}
