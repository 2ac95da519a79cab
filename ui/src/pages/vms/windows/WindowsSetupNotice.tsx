import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'

/** Shows that Windows still has its answer file, or why its setup has failed. */
export function WindowsSetupNotice({ vm }: { vm: Vm }) {
  const setup = useQuery({ ...queries.windowsSetup(vm.id), enabled: vm.config.guestType === 'windows' }).data
  const [isAsking, setAsking] = useState(false)
  const denied = useDenied('vms:write')
  const discard = useAction({
    title: `Discard the Windows setup of ${vm.name}`,
    run: () => api('POST', '/vms/{id}/actions/discard-windows-setup', { params: { id: vm.id } }),
    refresh: [['vms']],
    onSuccess: () => setAsking(false),
    quiet: isAsking,
  })
  if (setup?.status === 'failed')
    return (
      <Notice tone="warn" title="The unattended setup of Windows is incomplete">
        <p className="mb-2">{setup.problem} The answer file and its passwords have been removed.</p>
        <Button size="sm" disabledReason={denied} busy={discard.isPending} onClick={() => discard.mutate()}>
          Dismiss
        </Button>
      </Notice>
    )
  if (setup?.status !== 'pending') return null
  return (
    <Notice tone="info" title="Waiting for the unattended setup of Windows (preview)">
      <p className="mb-2">
        {vm.state.power === 'off' ? 'Start the VM to run it.' : 'The console shows its progress.'} The CD with the
        answer file and its passwords is removed when Setup has ended.
      </p>
      <Button size="sm" disabledReason={denied} onClick={() => setAsking(true)}>
        Discard answer file
      </Button>
      {isAsking && (
        <FormDialog
          title={`Discard the answer file of ${vm.name}`}
          action="Discard"
          reason={null}
          submit={discard}
          onClose={() => setAsking(false)}
        >
          <p>It cannot be added again. If Setup has not ended, you may have to complete it in the console.</p>
        </FormDialog>
      )}
    </Notice>
  )
}
