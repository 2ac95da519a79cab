import type { Host } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { SecretDialog } from './SecretDialog.tsx'

export function BindTpm({ host, onClose }: { host: Host; onClose: () => void }) {
  const bind = useAction({
    title: 'Re-enroll TPM',
    quiet: true,
    run: (secret: string | null) =>
      api('POST', '/hosts/{id}/security/actions/bind-tpm', { params: { id: host.id }, body: { secret: secret ?? '' } }),
    done: 'TPM enrolled',
    refresh: [['hosts', 'one', host.id, 'security']],
    onSuccess: onClose,
  })
  return (
    <SecretDialog
      title="Re-enroll TPM"
      description="From the next boot on, this TPM unlocks the volumes automatically. Previous bindings are removed."
      action="Enroll"
      pending={bind.isPending}
      error={bind.error}
      onClose={onClose}
      onSubmit={secret => bind.mutate(secret)}
    />
  )
}
