import { Download } from 'lucide-react'
import { LOSE_SECRET, useUnsaved } from '../../stores/unsaved.ts'
import { Button } from '../../ui/Button.tsx'
import { saveFile } from '../../util/save-file.ts'
import { FormDialog } from '../FormDialog.tsx'

export function RecoveryCodes({ codes, onClose }: { codes: readonly string[]; onClose: () => void }) {
  useUnsaved(true, LOSE_SECRET)
  const download = () => saveFile(new Blob([`${codes.join('\n')}\n`]), 'limiquantix-recovery-codes.txt')
  return (
    <FormDialog
      size="sm"
      locked
      title="Recovery codes"
      description="Each code replaces your second factor for one login. They are shown only once."
      action="I have saved them"
      cancel={null}
      secondary={
        <Button icon={<Download />} onClick={download}>
          Download
        </Button>
      }
      onSubmit={onClose}
      onClose={onClose}
    >
      <ul className="grid gap-1 font-mono">
        {codes.map(code => (
          <li key={code}>{code}</li>
        ))}
      </ul>
    </FormDialog>
  )
}
