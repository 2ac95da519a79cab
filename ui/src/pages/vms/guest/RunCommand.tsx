import { useState } from 'react'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { GuestDialog, type GuestDialogProps } from './GuestDialog.tsx'
import { guestApi } from './guest-api.ts'

/** Runs a line in the guest's shell and shows its output. */
export function RunCommand({ vm, onClose }: GuestDialogProps) {
  const [line, setLine] = useState('')
  const run = useAction({ title: 'Run a command', run: () => guestApi.run(vm.id, line), quiet: true })
  const result = run.data
  return (
    <GuestDialog
      vm={vm}
      onClose={onClose}
      size="lg"
      title="Run a command"
      action="Run"
      busy={run.isPending}
      error={run.error}
      reason={line.trim() === '' ? 'Enter a command' : null}
      onSubmit={() => run.mutate()}
    >
      <Field label="Command" hint="Runs as root, for two minutes at most.">
        <Input mono placeholder="df -h" value={line} onChange={event => setLine(event.target.value)} />
      </Field>
      {result && (
        <section aria-label="Output" className="flex flex-col gap-1">
          <pre className="max-h-80 overflow-auto rounded-md bg-sunken p-3 font-mono text-xs whitespace-pre-wrap">
            {result.stdout + result.stderr || 'No output.'}
          </pre>
          <p className="text-xs text-ink-3">
            {result.exitCode === null ? 'Terminated by a signal' : `Exit code ${result.exitCode}`}
            {result.truncated && '. The output was truncated'}
          </p>
        </section>
      )}
    </GuestDialog>
  )
}
