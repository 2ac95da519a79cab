import { RotateCcw } from 'lucide-react'
import { useState } from 'react'
import type { Host, InstallationStatus } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { ShownKey } from '../../components/ShownKey.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'

/** Fetches the key, which works once, and shows it. */
function RecoveryKey({ onWritten }: { onWritten: () => void }) {
  const denied = useDenied('settings:write')
  const take = useAction({
    title: 'Show the recovery key',
    run: () => api('POST', '/installation/actions/take-recovery-key'),
  })
  const key = take.data?.recoveryKey
  if (key === undefined) {
    return (
      <Notice tone="warn" title="A recovery key was created">
        <p>
          It unlocks the disk if the TPM or the passphrase fails. It is shown only once, so be ready to write it down.
        </p>
        <Button className="mt-2" disabledReason={denied} busy={take.isPending} onClick={() => take.mutate()}>
          Show the recovery key
        </Button>
      </Notice>
    )
  }
  return <ShownKey recoveryKey={key} onWritten={onWritten} />
}

/** The installation is complete: the recovery key, and how to boot from the disk. */
export function InstallDone({
  status,
  host,
}: {
  status: Extract<InstallationStatus, { phase: 'succeeded' }>
  host: Host
}) {
  // The key stays visible after it was fetched, until the user confirms that it was written down.
  const [hasKey] = useState(status.recoveryKey)
  const [written, setWritten] = useState(false)
  const denied = useDenied('hosts:power')
  const reboot = useAction({
    title: `Restart ${host.name}`,
    run: () => api('POST', '/hosts/{id}/actions/reboot', { params: { id: host.id }, body: { confirmName: host.name } }),
  })
  const waiting = hasKey && !written ? 'Write down the recovery key and type its last block first' : null
  return (
    <Card title={`Version ${status.version} is installed on ${status.disk}`}>
      <div className="flex flex-col gap-4">
        {status.warnings.map(warning => (
          <Notice key={warning} tone="info">
            {warning}
          </Notice>
        ))}
        {hasKey && <RecoveryKey onWritten={() => setWritten(true)} />}
        <p className="text-pretty text-ink-2">
          Remove the installation medium and restart. The installed host has a new certificate, address and password:
          you will not be redirected automatically.
        </p>
        <div>
          <Button
            variant="primary"
            icon={<RotateCcw />}
            disabledReason={denied ?? waiting ?? (reboot.isSuccess ? 'Restart already requested' : null)}
            busy={reboot.isPending}
            onClick={() => reboot.mutate()}
          >
            Restart from the disk
          </Button>
        </div>
        <p role="status">{reboot.isSuccess && 'The machine is restarting. Its console will show its new address.'}</p>
      </div>
    </Card>
  )
}

/** The installation failed. */
export function InstallFailed({ message, onAgain }: { message: string; onAgain: () => void }) {
  return (
    <Notice
      tone="bad"
      title="Installation failed"
      actions={
        <Button size="sm" onClick={onAgain}>
          Start over
        </Button>
      }
    >
      <span className="whitespace-pre-line">{message}</span>
    </Notice>
  )
}
