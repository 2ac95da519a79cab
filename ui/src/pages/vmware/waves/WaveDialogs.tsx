import { useState } from 'react'
import type { WaveVm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { formatBytes, plural } from '../../../util/units.ts'
import { NumberField } from '../../backups/FormDialog.tsx'
import { AT_CUTOVER } from './wave-labels.ts'
import { WAVE_KEYS } from './wave-queries.ts'

type Props = { id: string; vms: readonly WaveVm[]; onClose: () => void }

const refsOf = (vms: readonly WaveVm[]) => vms.map(({ ref }) => ref)
const namesOf = (vms: readonly WaveVm[]) => vms.map(({ name }) => name).join(', ')
const nounOf = (vms: readonly WaveVm[]) => (vms.length === 1 ? namesOf(vms) : plural(vms.length, 'VM'))

const useRequest = (title: string, onSuccess: () => void, run: () => Promise<unknown>) =>
  useAction({ title, run, onSuccess, quiet: true, refresh: WAVE_KEYS })

export function TestDialog({ id, vms, onClose }: Props) {
  const [bootSeconds, setBootSeconds] = useState<number | null>(60)
  const [minutes, setMinutes] = useState<number | null>(30)
  const title = `Test ${nounOf(vms)}`
  const body = { vms: refsOf(vms), bootSeconds: bootSeconds ?? undefined, minutes: minutes ?? undefined }
  const submit = useRequest(title, onClose, () =>
    api('POST', '/import-waves/{id}/actions/test', { params: { id }, body }),
  )
  return (
    <FormDialog
      title={title}
      description="Temporary VMs start from the copies. They reach each other and nothing else, and what they write is discarded. VMware is not affected."
      action="Start test"
      submit={submit}
      onClose={onClose}
    >
      <div className="grid gap-3 sm:grid-cols-2">
        <NumberField
          label="Screenshot after"
          suffix="seconds"
          max={3600}
          value={bootSeconds}
          onChange={setBootSeconds}
        />
        <NumberField label="End the test after" suffix="minutes" max={1440} value={minutes} onChange={setMinutes} />
      </div>
    </FormDialog>
  )
}

export function CutOverDialog({ id, vms, onClose }: Props) {
  const [options, setOptions] = useState({ force: false, start: true })
  const title = `Cut over ${nounOf(vms)}`
  const body = { vms: refsOf(vms), ...options }
  const submit = useRequest(title, onClose, () =>
    api('POST', '/import-waves/{id}/actions/cut-over', { params: { id }, body }),
  )
  const untested = vms.filter(({ lastTest, action }) => (lastTest ? lastTest.status === 'failed' : action !== 'test'))
  return (
    <FormDialog
      title={title}
      description="Each VM is shut down in VMware, its copy is completed, and it starts here. It stays in VMware, off and disconnected, as your way back."
      action={`Shut down and cut over ${nounOf(vms)}`}
      submit={submit}
      onClose={onClose}
    >
      <ol aria-label="Order of the cutover" className="flex list-decimal flex-col gap-1 pl-6">
        {vms.map(({ ref, name, sizeBytes, atCutover }) => (
          <li key={ref}>
            <span className="font-medium">{name}</span>, {formatBytes(sizeBytes)}
            <span className="block text-xs text-ink-2">{AT_CUTOVER[atCutover]}</span>
          </li>
        ))}
      </ol>
      {untested.length > 0 && (
        <Notice tone="warn" title="Not tested">
          No test has shown that these boot here: {namesOf(untested)}.
        </Notice>
      )}
      <Checkbox
        label="Power off guests that do not shut down"
        hint="After 10 minutes, or at once without VMware Tools. They lose what they have not saved."
        checked={options.force}
        onChange={force => setOptions({ ...options, force })}
      />
      <Checkbox
        label="Start the VMs here"
        checked={options.start}
        onChange={start => setOptions({ ...options, start })}
      />
    </FormDialog>
  )
}

export function ReturnDialog({ id, vms, onClose }: Props) {
  const [options, setOptions] = useState({ force: false, start: true })
  const title = `Return ${nounOf(vms)} to VMware`
  const body = { vms: refsOf(vms), ...options }
  const submit = useRequest(title, onClose, () =>
    api('POST', '/import-waves/{id}/actions/return', { params: { id }, body }),
  )
  const streaming = vms.filter(({ status }) => status === 'streaming')
  return (
    <FormDialog
      title={title}
      description={namesOf(vms)}
      action="Shut down and return"
      danger
      submit={submit}
      onClose={onClose}
    >
      <Notice tone="warn" title="VMware has the state of the cutover">
        What a guest has written since then is not copied back. It stays in the VM here, which is kept, off and
        disconnected.
      </Notice>
      {streaming.length > 0 && (
        <Notice tone="bad" title={`Will be deleted here: ${namesOf(streaming)}`}>
          A VM whose disks are incomplete cannot be kept, so its return has to be forced.
        </Notice>
      )}
      <Checkbox
        label="Force"
        hint="Stops the VMs here without asking their guests."
        checked={options.force}
        onChange={force => setOptions({ ...options, force })}
      />
      <Checkbox
        label="Power on in VMware"
        checked={options.start}
        onChange={start => setOptions({ ...options, start })}
      />
    </FormDialog>
  )
}
