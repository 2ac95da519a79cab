import { Code } from 'lucide-react'
import { lazy, type MouseEvent, Suspense, useState } from 'react'
import type { ApiRequest } from '../../../../automation/commands/snippets.ts'
import { recordRequests } from '../../api/recording.ts'
import { showToast } from '../../stores/toast.ts'
import { Button } from '../../ui/Button.tsx'

const Dialog = lazy(async () => ({ default: (await import('./CopyAsDialog.tsx')).CopyAsDialog }))

type Props = {
  /** The id of the form, if the button is not inside it. */
  form?: string
  /** Why the form cannot be sent yet. */
  reason?: string | null | undefined
  /** Makes the form's requests, if submitting does more than that: asks a question, or closes a dialog. */
  requests?: (() => unknown) | undefined
}

/** Shows what submitting a form would send, as commands. Nothing is sent. */
export function CopyAs({ form, reason, requests }: Props) {
  const [recorded, setRecorded] = useState<ApiRequest[]>([])
  const open = ({ currentTarget }: MouseEvent<HTMLButtonElement>) => {
    const found = reason ? [] : recordRequests(requests ?? (() => currentTarget.form?.requestSubmit()))
    if (found.length === 0)
      showToast({ tone: 'info', title: 'Nothing to copy', message: reason ?? 'Complete the form first.' })
    setRecorded(found)
  }
  return (
    <>
      <Button variant="ghost" icon={<Code />} form={form} data-auxiliary onClick={open}>
        Copy as
      </Button>
      <Suspense>{recorded.length > 0 && <Dialog requests={recorded} onClose={() => setRecorded([])} />}</Suspense>
    </>
  )
}
