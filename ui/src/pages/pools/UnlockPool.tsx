import { LockOpen } from 'lucide-react'
import { type FormEvent, useId, useState } from 'react'
import { useDenied } from '../../api/can.ts'
import type { Pool } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'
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
  const formId = useId()
  const unlock = useAction({
    title: `Unlock ${pool.name}`,
    run: () => poolApi.unlock(pool.id, passphrase),
    done: `${pool.name} is unlocked`,
    refresh: [['pools'], ['volumes']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = passphrase === '' ? 'Enter the passphrase' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) unlock.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Unlock ${pool.name}`}
      description="VMs that start with the host and are waiting for this pool will then start."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={unlock.isPending} disabledReason={reason}>
            Unlock
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-3">
        <PassphraseField value={passphrase} onChange={setPassphrase} />
        <FormError error={unlock.error} />
      </form>
    </Modal>
  )
}
