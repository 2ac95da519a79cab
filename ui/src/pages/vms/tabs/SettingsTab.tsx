import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied, useMayEverywhere } from '../../../api/can.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Button } from '../../../ui/Button.tsx'
import { ScopePermissions } from '../../permissions/ScopePermissions.tsx'
import { changesOf, settingsIssues, settingsOf } from '../settings.ts'
import { vmApi } from '../vm-api.ts'
import { SettingsForm } from './SettingsForm.tsx'

function SettingsCard({ vm }: { vm: Vm }) {
  const denied = useDenied('vms:write')
  const form = useForm({
    resource: vm,
    read: vmApi.read,
    toDraft: settingsOf,
    save: (draft, { current, ifMatch }) => vmApi.update(vm.id, changesOf(current, draft), ifMatch),
    done: ({ name }) => `Settings of ${name} saved`,
    refresh: [['vms']],
  })
  const issues = settingsIssues(form.draft)
  const reason = denied ?? form.unchanged ?? (Object.values(issues)[0] ? 'Correct the marked fields first' : null)
  return (
    <CardForm
      primary
      submit={form}
      action="Save changes"
      reason={reason}
      secondary={form.isChanged && <Button onClick={form.discard}>Discard</Button>}
      className="mx-5 mt-5 max-w-170 last:mb-5"
    >
      <SettingsForm
        draft={form.draft}
        onChange={form.change}
        errors={{ ...issues, ...(form.isChanged && form.errors) }}
        hasHighAvailability={vm.state.highAvailability !== undefined}
        locked={{ all: denied, name: denied ?? whyNot('rename', vm) ?? null }}
      />
    </CardForm>
  )
}

/** The settings of a VM that are not hardware, and who may use it. */
export function SettingsTab({ vm }: { vm: Vm }) {
  const seesGrants = useMayEverywhere('settings:read')
  return (
    <>
      <SettingsCard vm={vm} />
      {seesGrants && <ScopePermissions scope={{ vmId: vm.id }} />}
    </>
  )
}
