import { LockOpen } from 'lucide-react'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { PassphraseField } from './PassphraseFields.tsx'
import { poolApi } from './pool-api.ts'

/** For the notice of a locked pool. */
export function UnlockButton({ onClick }: { onClick: () => void }) {
  return (
    <Button size="sm" icon={<LockOpen />} disabledReason={useDenied('storage:write')} onClick={onClick}>
      Unlock
    </Button>
  )
}

export function UnlockPool({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const [passphrase, setPassphrase] = useState('')
  const unlock = useAction({
    title: `Unlock ${pool.name}`,
    run: () => poolApi.unlock(pool.id, passphrase),
    done: `${pool.name} is unlocked`,
    refresh: [['pools'], ['volumes']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = passphrase === '' ? 'Enter the passphrase' : null
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Unlock ${pool.name}`}
      description="VMs that start with the host and are waiting for this pool will then start."
      action="Unlock"
      reason={reason}
      submit={unlock}
    >
      <PassphraseField value={passphrase} onChange={setPassphrase} />
    </FormDialog>
  )
}
