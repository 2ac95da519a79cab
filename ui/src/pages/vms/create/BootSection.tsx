import { type KeyboardEvent, useEffect, useLayoutEffect, useRef, useState } from 'react'
import { GUEST_TYPES } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { useSearchParam } from '../../../components/page.ts'
import { useStore } from '../../../stores/create-store.ts'
import { Button } from '../../../ui/Button.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes } from '../../../util/units.ts'
import { UploadList } from '../../images/uploads/UploadList.tsx'
import { uploadStore } from '../../images/uploads/uploader.ts'
import { BootTiles } from './BootTiles.tsx'
import { needsDrivers } from './request.ts'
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

/** Folds the tiles away when a choice is made, except while arrow keys move through them, which choose at each step. */
function useFolding(choice: string | undefined) {
  const [isOpen, setIsOpen] = useState(true)
  const tiles = useRef<HTMLDivElement>(null)
  const toggle = useRef<HTMLButtonElement>(null)
  const isArrowDown = useRef(false)
  useLayoutEffect(() => {
    if (choice === undefined || isArrowDown.current) return
    if (tiles.current?.contains(document.activeElement)) toggle.current?.focus()
    setIsOpen(false)
  }, [choice])
  const noteKey = (isDown: boolean) => (event: KeyboardEvent) => {
    isArrowDown.current = isDown && event.key.startsWith('Arrow')
  }
  return {
    isOpen,
    tiles: { ref: tiles, hidden: !isOpen, onKeyDown: noteKey(true), onKeyUp: noteKey(false) },
    toggle: { ref: toggle, 'aria-expanded': isOpen, onClick: () => setIsOpen(!isOpen) },
  }
}

/** The boot medium of the VM, and the guest OS on it. */
export function BootSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, images } = form
  useArrivingImage(form)
  const withoutImage = draft.source === 'blank' ? 'No media' : form.cloudImage?.title
  const choice = withoutImage ?? form.image?.id
  const { isOpen, tiles, toggle } = useFolding(choice)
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
  const fold = (choice !== undefined || !isOpen) && <Button {...toggle}>{isOpen ? 'Done' : 'Change'}</Button>
  return (
    <>
      <div {...tiles} className="flex flex-col gap-3">
        <BootTiles form={form} />
      </div>
      <div className="grid gap-3 sm:grid-cols-3">
        <Field
          className="sm:col-span-2"
          label={withoutImage ? 'Boot from' : draft.source === 'iso' ? 'ISO' : 'Disk image'}
          error={form.errorOf(field)}
          hint={
            !withoutImage &&
            images &&
            fitting.length === 0 &&
            'No images yet. Upload one; it is selected when it is ready.'
          }
        >
          <div className="flex items-center gap-2 *:first:min-w-0 *:first:flex-1">
            {withoutImage ? (
              <Input readOnly value={withoutImage} />
            ) : (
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
            )}
            {fold}
          </div>
        </Field>
        <Field label="Guest OS">
          <Select
            options={GUEST_TYPES}
            value={draft.guestType}
            onChange={guestType => dispatch({ type: 'guest', guestType, typed: true })}
          />
        </Field>
      </div>
      <UploadList />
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
    </>
  )
}
