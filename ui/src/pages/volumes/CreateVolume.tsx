import { useQuery } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { fieldErrors } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { formatBytes } from '../../util/units.ts'
import { leastGiB, wholeNumber } from '../vms/create/draft.ts'
import { PoolField } from './PoolField.tsx'
import { type Provisioning, ProvisioningField } from './ProvisioningField.tsx'
import { volumeApi } from './volume-api.ts'

type Draft = {
  name: string
  source: 'empty' | 'image'
  imageId: string | null
  gib: string
  poolId: string | null
  provisioning: Provisioning
  description: string
}
const EMPTY: Draft = {
  name: '',
  source: 'empty',
  imageId: null,
  gib: '20',
  poolId: null,
  provisioning: 'thin',
  description: '',
}

/** Creates a volume without a VM: empty, or with the content of a disk image. */
export function CreateVolume({ onClose }: { onClose: () => void }) {
  const [draft, setDraft] = useState(EMPTY)
  const [shown, setShown] = useState(false)
  const key = useRef(crypto.randomUUID())
  const set = (values: Partial<Draft>) => setDraft(current => ({ ...current, ...values }))
  const images = (useQuery(queries.images()).data ?? []).filter(image => image.state.kind === 'disk')
  const image = draft.source === 'image' ? images.find(each => each.id === draft.imageId) : undefined
  const gib = wholeNumber(draft.gib)
  const least = leastGiB(image?.state.virtualSizeBytes ?? 1)
  const issues = {
    name: nameProblem(draft.name),
    imageId: draft.source === 'image' && !image ? 'Choose an image.' : undefined,
    sizeBytes: gib === undefined || gib < least || gib > 65_536 ? `Use whole GiB, from ${least} to 65,536.` : undefined,
  }
  const create = useAction({
    title: `Create ${draft.name}`,
    run: () =>
      volumeApi.create(
        {
          name: draft.name,
          sizeBytes: (gib ?? 0) * 2 ** 30,
          imageId: image?.id ?? null,
          ...(draft.poolId !== null && { poolId: draft.poolId }),
          provisioning: draft.provisioning,
          description: draft.description,
        },
        key.current,
      ),
    done: `Creating ${draft.name}`,
    refresh: [['volumes'], ['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const refused = fieldErrors(create.error)
  const errorOf = (field: keyof typeof issues) => refused[field] ?? (shown ? issues[field] : undefined)
  const submit = () => {
    setShown(true)
    if (Object.values(issues).some(Boolean)) return
    if (create.isError) key.current = crypto.randomUUID()
    create.mutate()
  }
  return (
    <FormDialog onClose={onClose} title="Create volume" action="Create volume" submit={create} onSubmit={submit}>
      <Field label="Name" error={errorOf('name')} required>
        <Input value={draft.name} onChange={event => set({ name: event.target.value })} />
      </Field>
      <RadioCards
        label="Content"
        value={draft.source}
        onChange={source => set({ source })}
        cards={[
          { value: 'empty', label: 'Empty', description: 'A blank volume.' },
          {
            value: 'image',
            label: 'Copy of an image',
            description: 'A new volume with the content of a disk image.',
            disabledReason: images.length === 0 ? 'There is no disk image yet.' : undefined,
          },
        ]}
      />
      {draft.source === 'image' && (
        <Field label="Image" error={errorOf('imageId')}>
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
      <Field label="Size" error={errorOf('sizeBytes')} hint={image && `At least ${least} GiB.`}>
        <Input
          inputMode="numeric"
          suffix="GiB"
          value={draft.gib}
          onChange={event => set({ gib: event.target.value })}
        />
      </Field>
      <PoolField content="volumes" value={draft.poolId} onChange={poolId => set({ poolId, provisioning: 'thin' })} />
      <ProvisioningField
        poolId={draft.poolId}
        value={draft.provisioning}
        onChange={provisioning => set({ provisioning })}
      />
      <Field label="Description">
        <TextArea rows={2} value={draft.description} onChange={event => set({ description: event.target.value })} />
      </Field>
    </FormDialog>
  )
}
