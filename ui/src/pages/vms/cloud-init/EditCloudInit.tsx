import type { Vm } from '../../../../../mgmt/api-types.ts'
import { hostNameFrom } from '../../../../../mgmt/src/model/guest/cloud-init.rules.ts'
import { rawFormatOf } from '../../../../../mgmt/src/model/guest/raw-user-data.rules.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Notice } from '../../../ui/Notice.tsx'
import { vmApi } from '../vm-api.ts'
import { CloudInitFields } from './CloudInitFields.tsx'
import { cloudInitDraftOf, cloudInitIssues, cloudInitRefusals, cloudInitRequest, EMPTY_CLOUD_INIT } from './draft.ts'

type Props = { vm: Tagged<Vm>; userData: string; onClose: () => void }

const APPLIED =
  'The guest applies only what you change: keys and the password at once if its agent runs, and the rest at its next start.'
const FIRST_BOOT_ONLY =
  'The guest gets the change on its next start, but Talos and Ignition only read it on their first boot.'

/** Changes the cloud-init settings. */
export function EditCloudInit({ vm, userData, onClose }: Props) {
  const form = useForm({
    resource: { ...vm, userData },
    async read() {
      const current = await vmApi.read(vm)
      const custom =
        current.config.cloudInit && (await api('GET', '/vms/{id}/cloud-init/user-data', { params: { id: vm.id } }))
      return { ...current, userData: custom?.userData ?? '' }
    },
    toDraft: ({ config, userData }) =>
      config.cloudInit ? cloudInitDraftOf(config.cloudInit, userData) : EMPTY_CLOUD_INIT,
    save: (draft, { ifMatch }) => vmApi.update(vm.id, { cloudInit: cloudInitRequest(draft) }, ifMatch),
    done: vm.state.power === 'off' ? 'Saved; applied at the next start' : 'Saved',
    refresh: [['vms']],
    onSuccess: onClose,
  })
  const { draft, change } = form
  const hasPassword = vm.config.cloudInit?.hasPassword ?? false
  // A VM without a login, such as a template, may stay without one.
  const hadNoLogin = vm.config.cloudInit?.sshKeys.length === 0 && userData.trim() === ''
  const issues = cloudInitIssues(draft, hasPassword || hadNoLogin)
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
      submit={form}
    >
      <Notice tone="info">{rawFormatOf(draft) ? FIRST_BOOT_ONLY : APPLIED}</Notice>
      <CloudInitFields
        draft={draft}
        onChange={change}
        errors={{ ...issues, ...cloudInitRefusals(form.errors) }}
        suggestedHostName={hostNameFrom(vm.name)}
        adapters={vm.config.nics.length}
        hasPassword={hasPassword}
      />
    </FormDialog>
  )
}
