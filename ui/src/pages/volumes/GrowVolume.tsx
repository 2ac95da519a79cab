import { useState } from 'react'
import type { Volume } from '../../../../mgmt/api-types.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { formatBytes } from '../../util/units.ts'
import { wholeNumber } from '../vms/create/draft.ts'
import { volumeApi } from './volume-api.ts'

const GIB = 2 ** 30

/** Enlarges a volume. It cannot shrink, because that would cut off data of the guest. */
export function GrowVolume({ volume, onClose }: { volume: Volume; onClose: () => void }) {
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
    run: (sizeBytes: number) => volumeApi.grow(volume.id, sizeBytes),
    done: `${volume.name} was resized`,
    refresh: [['volumes'], ['pools']],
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
      description={`Current size: ${formatBytes(current)}. Extend the partition and file system in the guest afterwards.`}
      action="Grow"
      reason={problem}
      submit={grow}
      onSubmit={submit}
    >
      <Field label="New size" error={fieldErrors(grow.error).sizeBytes ?? problem}>
        <Input inputMode="numeric" suffix="GiB" value={text} onChange={event => setText(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
