import { Upload, X } from 'lucide-react'
import { useRef, useState } from 'react'
import { sendBytes, type UploadPath } from '../../../api/send-bytes.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'

type Props = {
  path: UploadPath<'POST'>
  hostId: string
  /** Noun in messages. */
  what: string
  /** File name extension. */
  accept: string
  denied: string | null
  label?: string
}

const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)

/** Sends a file from the user's computer to the host, which verifies it while it arrives. */
export function SendFile({ path, hostId, what, accept, denied, label = 'Choose a file' }: Props) {
  const input = useRef<HTMLInputElement>(null)
  const cancel = useRef<AbortController>(undefined)
  const [share, setShare] = useState<number>()
  const send = useAction<File>({
    title: `Upload the ${what}`,
    quiet: true,
    run: async file => {
      const controller = new AbortController()
      cancel.current = controller
      setShare(0)
      try {
        await sendBytes('POST', path, {
          params: { id: hostId },
          body: file,
          signal: controller.signal,
          onSent: bytes => setShare(bytes / file.size),
        })
      } finally {
        setShare(undefined)
      }
    },
    done: `${capital(what)} uploaded and verified`,
    refresh: [['hosts']],
  })
  const cancelled = send.error instanceof DOMException && send.error.name === 'AbortError'
  return (
    <div className="flex flex-col gap-3">
      <div className="flex items-center gap-2">
        <Button
          variant="primary"
          icon={<Upload />}
          disabledReason={denied}
          busy={send.isPending}
          onClick={() => input.current?.click()}
        >
          {label}
        </Button>
        {share !== undefined && (
          <Button icon={<X />} onClick={() => cancel.current?.abort()}>
            Cancel
          </Button>
        )}
      </div>
      <input
        ref={input}
        type="file"
        hidden
        aria-label={`${capital(what)} file`}
        accept={accept}
        onChange={event => {
          const file = event.target.files?.[0]
          if (file) send.mutate(file)
          event.target.value = ''
        }}
      />
      {share !== undefined && <ProgressBar label={`Uploading the ${what}`} value={share} />}
      {!cancelled && <FormError error={send.error} />}
    </div>
  )
}
