import { useState } from 'react'
import { GUEST_LIMITS } from '../../../../../mgmt/src/vms/guest/guest.rules.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { saveFile } from '../../../util/save-file.ts'
import { GuestDialog, type GuestDialogProps } from './GuestDialog.tsx'
import { guestApi } from './guest-api.ts'

const nameOf = (path: string): string => path.split(/[/\\]/).findLast(part => part !== '') ?? 'file'

/** Downloads a file from the guest. */
export function ReadFile({ vm, onClose }: GuestDialogProps) {
  const [path, setPath] = useState('')
  const read = useAction({
    title: 'Download a file',
    run: () => guestApi.readFile(vm.id, path.trim()),
    onSuccess: content => {
      saveFile(content, nameOf(path))
      onClose()
    },
    quiet: true,
  })
  return (
    <GuestDialog
      vm={vm}
      onClose={onClose}
      title="Download a file"
      action="Download"
      busy={read.isPending}
      error={read.error}
      reason={path.trim() === '' ? 'Enter the path of the file' : null}
      requests={null}
      onSubmit={() => read.mutate()}
    >
      <Field label="Path in the guest" hint="16 MiB at most.">
        <Input mono placeholder="/var/log/syslog" value={path} onChange={event => setPath(event.target.value)} />
      </Field>
    </GuestDialog>
  )
}

/** Uploads a file to the guest. */
export function WriteFile({ vm, onClose }: GuestDialogProps) {
  const [path, setPath] = useState('')
  const [file, setFile] = useState<File>()
  const write = useAction({
    title: 'Upload a file',
    run: (content: File) => guestApi.writeFile(vm.id, path.trim(), content),
    done: `Saved as ${path.trim()} in ${vm.name}`,
    onSuccess: onClose,
    quiet: true,
  })
  const isLarge = (file?.size ?? 0) > GUEST_LIMITS.fileBytes
  const reason = !file ? 'Choose a file' : isLarge ? 'It is larger than 16 MiB' : !path.trim() ? 'Enter a path' : null
  return (
    <GuestDialog
      vm={vm}
      onClose={onClose}
      title="Upload a file"
      action="Upload"
      busy={write.isPending}
      error={write.error}
      reason={reason}
      requests={null}
      onSubmit={() => file && write.mutate(file)}
    >
      <Field label="File" error={isLarge && 'It is larger than 16 MiB. Copy it over the network.'}>
        <Input
          type="file"
          onChange={event => {
            const chosen = event.target.files?.[0]
            setFile(chosen)
            if (chosen && path === '') setPath(`/root/${chosen.name}`)
          }}
        />
      </Field>
      <Field label="Path in the guest" hint="An existing file is replaced.">
        <Input mono value={path} onChange={event => setPath(event.target.value)} />
      </Field>
    </GuestDialog>
  )
}
