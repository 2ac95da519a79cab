import { type ReactNode, useState } from 'react'
import { lastGroup } from '../../../installer/recovery.text.ts'
import { CopyText } from '../ui/CopyText.tsx'
import { Field } from '../ui/Field.tsx'
import { Input } from '../ui/Input.tsx'
import { Notice } from '../ui/Notice.tsx'

type Props = { recoveryKey: string; onWritten: () => void; children?: ReactNode }

/** Shows a recovery key and asks for its last block, to make sure that the user has saved it. */
export function ShownKey({ recoveryKey, onWritten, children }: Props) {
  const [typed, setTyped] = useState('')
  const change = (text: string) => {
    setTyped(text)
    if (text.trim() === lastGroup(recoveryKey)) onWritten()
  }
  return (
    <div className="flex flex-col gap-3">
      <Notice tone="warn" title="This key is shown only once">
        Write it down and store it somewhere other than this machine. {children}
      </Notice>
      <CopyText text={recoveryKey} label="recovery key" wrap evident />
      <Field label="Type the last block of the key" hint="The characters after the last dash.">
        <Input mono value={typed} onChange={event => change(event.target.value)} />
      </Field>
    </div>
  )
}
