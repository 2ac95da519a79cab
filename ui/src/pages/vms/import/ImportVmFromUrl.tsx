import { useState } from 'react'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { type ExportedVm, previewImport } from './exported-vm.ts'

/** Asks for the URL of an exported VM, and reads its description. */
export function ImportVmFromUrl({ onFound, onClose }: { onFound: (found: ExportedVm) => void; onClose: () => void }) {
  const [text, setText] = useState('')
  const [checksum, setChecksum] = useState('')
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
  return (
    <FormDialog
      requests={null}
      onClose={onClose}
      title="Import VM from URL"
      description="The host downloads the file. You can close this window once the download has started."
      action="Next"
      reason={reason}
      submit={read}
    >
      <Field label="URL of the OVA or Proxmox backup" error={fieldErrors(read.error).url}>
        <Input
          inputMode="url"
          placeholder="https://"
          autoComplete="off"
          value={text}
          onChange={event => setText(event.target.value)}
        />
      </Field>
      <Field
        label="Checksum"
        hint="SHA-256 or SHA-512. If empty, the host looks for a checksum file next to it. Plain HTTP needs a checksum."
      >
        <Input value={checksum} onChange={event => setChecksum(event.target.value)} autoComplete="off" />
      </Field>
    </FormDialog>
  )
}
