import { useState } from 'react'
import type { WaveVm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { plural } from '../../../util/units.ts'
import { NumberField } from '../../backups/FormDialog.tsx'
import { useDowntimeCheck, useStartChoice } from './DowntimeCheck.tsx'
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
  const [options, setOptions] = useState({
    force: false,
    allowFullCopy: false,
    ignoreFailedTest: false,
    keepSourceConnected: false,
  })
  const [continueOnFailure, setContinues] = useState(false)
  const start = useStartChoice()
  const title = `Cut over ${nounOf(vms)}`
  const body = { vms: refsOf(vms), ...options, ...start.body }
  const check = useDowntimeCheck(id, 'check-cutover', body)
  const submit = useRequest(title, onClose, () =>
    api('POST', '/import-waves/{id}/actions/cut-over', { params: { id }, body: { ...body, continueOnFailure } }),
  )
  const untested = vms.filter(({ lastTest, action }) => (lastTest ? lastTest.status === 'failed' : action !== 'test'))
  return (
    <FormDialog
      title={title}
      description="Each VM is shut down in VMware, its copy is completed, and it starts here. It stays in VMware, off and disconnected, as your way back. If its cutover fails, it is powered on there again."
      action={`Shut down and cut over ${nounOf(vms)}`}
      reason={check.whyRefused(continueOnFailure)}
      secondary={check.again}
      submit={submit}
      onClose={onClose}
    >
      {check.view}
      {untested.length > 0 && (
        <Notice tone="warn" title="Not tested">
          No test has shown that these boot here: {namesOf(untested)}.
        </Notice>
      )}
      {start.field}
      <Checkbox
        label="Power off guests that do not shut down"
        hint="After 10 minutes, or at once without VMware Tools. They lose what they have not saved."
        checked={options.force}
        onChange={force => setOptions({ ...options, force })}
      />
      <Checkbox
        label="Allow a full copy"
        hint="If the faster method of the wave is not possible, everything is copied while the VM is down."
        checked={options.allowFullCopy}
        onChange={allowFullCopy => setOptions({ ...options, allowFullCopy })}
      />
      {vms.some(({ lastTest }) => lastTest?.status === 'failed') && (
        <Checkbox
          label="Ignore failed tests"
          hint="These VMs may not boot here."
          checked={options.ignoreFailedTest}
          onChange={ignoreFailedTest => setOptions({ ...options, ignoreFailedTest })}
        />
      )}
      <Checkbox
        label="Allow sources to stay connected"
        hint="If VMware refuses to disconnect their adapters, as with the free licence. Such a source must stay off."
        checked={options.keepSourceConnected}
        onChange={keepSourceConnected => setOptions({ ...options, keepSourceConnected })}
      />
      {vms.length > 1 && (
        <Checkbox
          label="Continue after a failure"
          hint="Otherwise the VMs after a failed one stay in VMware."
          checked={continueOnFailure}
          onChange={setContinues}
        />
      )}
    </FormDialog>
  )
}

export function ReturnDialog({ id, vms, onClose }: Props) {
  const [options, setOptions] = useState({ force: false })
  const start = useStartChoice()
  const title = `Return ${nounOf(vms)} to VMware`
  const body = { vms: refsOf(vms), ...options, ...start.body }
  const check = useDowntimeCheck(id, 'check-return', body)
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
      reason={check.whyRefused(false)}
      secondary={check.again}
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
      {check.view}
      {start.field}
      <Checkbox
        label="Force"
        hint="Stops the VMs here without asking their guests."
        checked={options.force}
        onChange={force => setOptions({ ...options, force })}
      />
    </FormDialog>
  )
}
