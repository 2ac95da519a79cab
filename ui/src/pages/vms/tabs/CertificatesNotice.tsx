import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Notice } from '../../../ui/Notice.tsx'

/** Offers Microsoft's current Secure Boot certificates to a VM that lacks them. */
export function CertificatesNotice({ vm }: { vm: Vm }) {
  const enabled = vm.config.secureBoot === true && vm.state.power !== 'unknown'
  const missing = useQuery({ ...queries.vmSecureBoot(vm.id), enabled }).data?.missingCertificates ?? []
  const [isOpen, setOpen] = useState(false)
  const denied = useDenied('vms:write')
  if (!enabled || missing.length === 0) return null
  return (
    <Notice tone="warn" title="The Secure Boot certificates of this VM have expired">
      <p className="mb-2">
        It still boots, but refuses boot loaders that are signed only with Microsoft’s certificates of 2023.
      </p>
      <Button size="sm" disabledReason={denied} onClick={() => setOpen(true)}>
        Update certificates
      </Button>
      {isOpen && <UpdateCertificates vm={vm} missing={missing} onClose={() => setOpen(false)} />}
    </Notice>
  )
}

function UpdateCertificates({ vm, missing, onClose }: { vm: Vm; missing: string[]; onClose: () => void }) {
  const [isPrepared, setPrepared] = useState(!vm.config.tpm)
  const title = `Update the certificates of ${vm.name}`
  const update = useAction({
    title,
    run: () => api('POST', '/vms/{id}/actions/update-certificates', { params: { id: vm.id } }),
    done: `${vm.name} has the certificates of 2023`,
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = whyNot('updateCertificates', vm) ?? (isPrepared ? null : 'Confirm that you can unlock its disks')
  return (
    <FormDialog title={title} action="Update" reason={reason} submit={update} onClose={onClose}>
      <p>Adds {new Intl.ListFormat('en-GB').format(missing)}. Its boot entries and other keys are kept.</p>
      {vm.config.tpm && (
        <>
          <Notice tone="warn" title="BitLocker will ask for its recovery key">
            To avoid that, run <code>manage-bde -protectors -disable C:</code> in the guest before you shut it down.
            Linux disks that the TPM unlocks will need their passphrase.
          </Notice>
          <Checkbox
            label="Encryption is off or suspended, or I have the recovery key"
            checked={isPrepared}
            onChange={setPrepared}
          />
        </>
      )}
    </FormDialog>
  )
}
