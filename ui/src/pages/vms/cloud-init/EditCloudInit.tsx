import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { hostNameFrom } from '../../../../../mgmt/src/vms/cloud-init/cloud-init.rules.ts'
import { rawFormatOf } from '../../../../../mgmt/src/vms/cloud-init/raw-user-data.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Notice } from '../../../ui/Notice.tsx'
import { vmApi } from '../vm-api.ts'
import { CloudInitFields } from './CloudInitFields.tsx'
import { cloudInitDraftOf, cloudInitIssues, cloudInitRefusals, cloudInitRequest, EMPTY_CLOUD_INIT } from './draft.ts'

type Props = { vm: Tagged<Vm>; userData: string; onClose: () => void }

const REAPPLIED =
  'The guest reapplies everything on its next start: users, keys and packages are added, and the password, host name and network are set. Nothing is removed.'
const FIRST_BOOT_ONLY =
  'The guest gets the change on its next start, but Talos and Ignition only read it on their first boot.'

/** Changes the cloud-init settings. */
export function EditCloudInit({ vm, userData, onClose }: Props) {
  const existing = vm.config.cloudInit
  const [draft, setDraft] = useState(() => (existing ? cloudInitDraftOf(existing, userData) : EMPTY_CLOUD_INIT))
  // The VM as it was when the panel was opened, so that changes by others are not overwritten.
  const [etag] = useState(vm.etag)
  const hasPassword = existing?.hasPassword ?? false
  const issues = cloudInitIssues(draft, hasPassword)
  const save = useAction({
    title: `Change cloud-init of ${vm.name}`,
    run: () => vmApi.update(vm.id, { cloudInit: cloudInitRequest(draft) }, etag),
    done: vm.state.power === 'off' ? 'Saved; applied at the next start' : 'Saved; applied when the VM is next started',
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = Object.values(issues)[0] ?? null
  return (
    <FormDialog
      size="lg"
      onClose={onClose}
      title="Cloud-init"
      description={vm.name}
      action="Save"
      reason={reason}
      noValidate
      submit={save}
    >
      <Notice tone="info">{rawFormatOf(draft) ? FIRST_BOOT_ONLY : REAPPLIED}</Notice>
      <CloudInitFields
        draft={draft}
        onChange={values => setDraft(current => ({ ...current, ...values }))}
        errors={{ ...issues, ...cloudInitRefusals(fieldErrors(save.error)) }}
        suggestedHostName={hostNameFrom(vm.name)}
        adapters={vm.config.nics.length}
        hasPassword={hasPassword}
      />
    </FormDialog>
  )
}
