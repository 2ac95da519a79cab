import { type FormEvent, useId, useState } from 'react'
import { fieldErrors } from '../../../api/errors.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { type ExportedVm, previewImport } from './exported-vm.ts'

/** Asks for the URL of an exported VM, and reads its description. */
export function ImportVmFromUrl({ onFound, onClose }: { onFound: (found: ExportedVm) => void; onClose: () => void }) {
  const [text, setText] = useState('')
  const [checksum, setChecksum] = useState('')
  const formId = useId()
  const url = text.trim()
  const read = useAction({
    title: 'Read the VM',
    run: () => previewImport({ url }),
    onSuccess: preview =>
      onFound({
        url,
        preview,
        descriptor: preview.descriptor ?? {},
        ...(checksum.trim() && { checksum: checksum.trim() }),
      }),
    quiet: true,
  })
  const reason = /^https?:\/\/./i.test(url) ? null : 'Enter a URL that begins with https:// or http://'
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) read.mutate()
  }
  return (
    <Modal
      open
      onClose={onClose}
      title="Import VM from URL"
      description="The host downloads the file. You can close this window once the download has started."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={read.isPending} disabledReason={reason}>
            Next
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <Field label="URL of the OVA or Proxmox backup" error={fieldErrors(read.error).url}>
          <Input
            inputMode="url"
            placeholder="https://"
            autoComplete="off"
            value={text}
            onChange={event => setText(event.target.value)}
          />
        </Field>
        <Field label="Checksum" hint="SHA-256 or SHA-512. If empty, the host looks for a checksum file next to it.">
          <Input value={checksum} onChange={event => setChecksum(event.target.value)} autoComplete="off" />
        </Field>
        <FormError error={read.error} />
      </form>
    </Modal>
  )
}
