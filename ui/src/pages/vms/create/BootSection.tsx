import { Disc3, HardDrive, SquareDashed } from 'lucide-react'
import { useEffect, useRef } from 'react'
import { GUEST_TYPES } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { useSearchParam } from '../../../components/page.ts'
import { useStore } from '../../../stores/create-store.ts'
import { Card } from '../../../ui/Card.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { UploadButton } from '../../images/uploads/UploadButton.tsx'
import { UploadList } from '../../images/uploads/UploadList.tsx'
import { uploadStore } from '../../images/uploads/uploader.ts'
import type { BootSource } from './draft.ts'
import { FromTemplate } from './FromTemplate.tsx'
import { needsDrivers } from './request.ts'
import { SystemTiles } from './SystemTiles.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** Selects an image that was uploaded while this page is open, or the one in the URL. */
function useArrivingImage(form: VmCreateForm): void {
  const { images, dispatch } = form
  const uploads = useStore(uploadStore)
  const [asked] = useSearchParam('image', '')
  const known = useRef<ReadonlySet<string>>(new Set(uploadStore.get().flatMap(item => item.imageId ?? [])))
  const arrived = uploads.map(item => item.imageId).findLast(id => id !== null && !known.current.has(id))
  const wanted = arrived ?? (known.current.has(asked) ? undefined : asked)
  const image = images?.find(each => each.id === wanted)
  useEffect(() => {
    if (!image) return
    known.current = new Set([...known.current, image.id])
    const { kind, virtualSizeBytes } = image.state
    dispatch({ type: 'image', image: { id: image.id, kind, virtualSizeBytes } })
  }, [image, dispatch])
}

/** The boot medium of the VM; an image can be uploaded here. */
export function BootSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, images } = form
  useArrivingImage(form)
  const field = draft.source === 'iso' ? 'isoId' : 'diskImageId'
  const kind = draft.source === 'iso' ? 'iso' : 'disk'
  const fitting = images?.filter(image => image.state.kind === kind) ?? []
  const choose = (id: string | null) => {
    const image = fitting.find(each => each.id === id)
    form.touch(field)
    dispatch({
      type: 'image',
      image: image ? { id: image.id, kind, virtualSizeBytes: image.state.virtualSizeBytes } : null,
    })
  }
  return (
    <Card
      title="Boot from"
      actions={
        <>
          <FromTemplate />
          <UploadButton label="Upload image" />
        </>
      }
    >
      <div className="flex flex-col gap-4">
        <SystemTiles form={form} />
        <RadioCards<BootSource>
          label="Your own media"
          columns={3}
          value={form.cloudImage ? null : draft.source}
          onChange={source => dispatch({ type: 'set', values: { source, cloudImage: null } })}
          cards={[
            {
              value: 'iso',
              label: 'ISO',
              icon: <Disc3 />,
              description: 'Install an operating system from a CD/DVD image.',
            },
            {
              value: 'image',
              label: 'Disk image',
              icon: <HardDrive />,
              description: 'Copy a ready-to-run disk image.',
            },
            {
              value: 'blank',
              label: 'No media',
              icon: <SquareDashed />,
              description: 'An empty disk; boot from the network.',
            },
          ]}
        />
        {draft.source !== 'blank' && !form.cloudImage && (
          <Field
            label={draft.source === 'iso' ? 'ISO' : 'Disk image'}
            error={form.errorOf(field)}
            hint={
              images && fitting.length === 0 ? 'No images yet. Upload one; it is selected when it is ready.' : undefined
            }
          >
            <Combobox
              key={draft.source}
              items={fitting.map(image => ({
                value: image.id,
                label: image.name,
                description: formatBytes(kind === 'iso' ? image.state.sizeBytes : image.state.virtualSizeBytes),
              }))}
              value={draft.source === 'iso' ? draft.isoId : draft.diskImageId}
              onChange={choose}
              placeholder="Choose an image"
              emptyText="No matching images."
            />
          </Field>
        )}
        <UploadList />
        <Field label="Guest OS" hint="Sets the hardware clock and selects devices that the OS has drivers for.">
          <Select
            className="max-w-50"
            options={GUEST_TYPES}
            value={draft.guestType}
            onChange={guestType => dispatch({ type: 'guest', guestType, typed: true })}
          />
        </Field>
        {needsDrivers(draft) && (
          <Field
            label="Driver CD"
            hint="With virtio-win.iso, Windows gets the fast VirtIO disk and network. In a manual installation, choose Load driver."
          >
            <Combobox
              items={fitting
                .filter(image => image.id !== draft.isoId)
                .map(image => ({
                  value: image.id,
                  label: image.name,
                  description: formatBytes(image.state.sizeBytes),
                }))}
              value={draft.driversId}
              onChange={driversId => dispatch({ type: 'drivers', driversId })}
              placeholder="None: emulated devices"
              emptyText="No other ISO. Upload virtio-win.iso."
            />
          </Field>
        )}
      </div>
    </Card>
  )
}
