import { useState } from 'react'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormError } from '../../../components/FormError.tsx'
import { ShownKey } from '../../../components/ShownKey.tsx'
import { useAction } from '../../../components/useAction.ts'
import { LOSE_SECRET, useUnsaved } from '../../../stores/unsaved.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { SecretDialog } from './SecretDialog.tsx'

type Props = { host: Host; onClose: () => void }

/** Shows the new key. The old one is only removed when the user has saved the new one. */
function NewKey({ host, recoveryKey, onClose }: Props & { recoveryKey: string }) {
  const [written, setWritten] = useState(false)
  const confirm = useAction({
    title: 'Replace the previous key',
    quiet: true,
    run: () =>
      api('POST', '/hosts/{id}/security/actions/confirm-recovery-key', {
        params: { id: host.id },
        body: { recoveryKey },
      }),
    done: 'The new recovery key replaces the previous one',
    refresh: [['hosts', 'one', host.id, 'security']],
    onSuccess: onClose,
  })
  useUnsaved(true, LOSE_SECRET)
  return (
    <Modal
      open
      locked
      onClose={onClose}
      title="The new recovery key"
      footer={
        <>
          <Button disabledReason={confirm.isPending ? 'The keys are being changed' : null} onClick={onClose}>
            Keep the previous key
          </Button>
          <Button
            variant="primary"
            disabledReason={written ? null : 'Write down the key and type its last block first'}
            busy={confirm.isPending}
            onClick={() => confirm.mutate()}
          >
            Replace the previous key
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-3">
        <ShownKey recoveryKey={recoveryKey} onWritten={() => setWritten(true)}>
          The previous key stays valid until you replace it.
        </ShownKey>
        <FormError error={confirm.error} />
      </div>
    </Modal>
  )
}

export function RenewRecoveryKey({ host, byTpm, onClose }: Props & { byTpm: boolean }) {
  const renew = useAction({
    title: 'New recovery key',
    quiet: true,
    run: (secret: string | null) =>
      api('POST', '/hosts/{id}/security/actions/renew-recovery-key', {
        params: { id: host.id },
        body: { secret },
      }),
    refresh: [['hosts', 'one', host.id, 'security']],
  })
  if (renew.data !== undefined) return <NewKey host={host} recoveryKey={renew.data.recoveryKey} onClose={onClose} />
  return (
    <SecretDialog
      title="New recovery key"
      description="Creates a key that is shown once. The current one stays valid until you confirm that you have written the new one down."
      action="Create new key"
      optional={byTpm ? 'Optional: the TPM authorises the change.' : undefined}
      pending={renew.isPending}
      error={renew.error}
      onClose={onClose}
      onSubmit={secret => renew.mutate(secret)}
    />
  )
}
