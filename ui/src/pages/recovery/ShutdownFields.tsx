import { Checkbox } from '../../ui/Checkbox.tsx'
import { NumberField } from '../backups/FormDialog.tsx'

type Shutdown = { shutdownSeconds: number | undefined; stopAfterTimeout: boolean }

export const DEFAULT_SHUTDOWN: Shutdown = { shutdownSeconds: 300, stopAfterTimeout: false }

export function ShutdownFields({ value, onChange }: { value: Shutdown; onChange: (value: Shutdown) => void }) {
  return (
    <>
      <NumberField
        label="Shutdown timeout"
        suffix="seconds"
        max={3600}
        value={value.shutdownSeconds ?? null}
        onChange={seconds => onChange({ ...value, shutdownSeconds: seconds ?? undefined })}
      />
      <Checkbox
        label="Stop guests that take longer"
        hint="A stopped guest loses its unsaved data. Without this option, a timeout leaves the VMs at their source."
        checked={value.stopAfterTimeout}
        onChange={stopAfterTimeout => onChange({ ...value, stopAfterTimeout })}
      />
    </>
  )
}
