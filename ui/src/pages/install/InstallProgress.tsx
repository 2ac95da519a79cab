import type { InstallationStatus } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { ProgressBar } from '../../ui/ProgressBar.tsx'
import { formatBytes } from '../../util/units.ts'

/** The progress. The installation continues when the page is closed. */
export function InstallProgress({ status }: { status: Extract<InstallationStatus, { phase: 'running' }> }) {
  const { disk, step, steps, words, doneBytes, totalBytes, taskId } = status
  const denied = useDenied('tasks:write')
  const cancel = useAction({
    title: 'Cancel the installation',
    run: (id: string) => api('POST', '/tasks/{id}/actions/cancel', { params: { id } }),
    refresh: [['installation'], ['tasks']],
  })
  const ask = async () => {
    if (taskId === null) return
    const message = 'The disk will not be bootable. You can start the installation again.'
    if (await confirm({ title: 'Cancel the installation?', message, action: 'Cancel installation' }))
      cancel.mutate(taskId)
  }
  const share = totalBytes === 0 ? null : doneBytes / totalBytes
  return (
    <Card title={`Installing on ${disk}`}>
      <div className="flex flex-col gap-3">
        <ProgressBar label="Installation" value={share} />
        <p role="status" className="text-pretty">
          {steps > 0 ? `Step ${step} of ${steps}: ${words}` : 'Getting ready…'}
        </p>
        <p className="num text-ink-2">
          {formatBytes(doneBytes)} of {formatBytes(totalBytes)}
        </p>
        <p className="text-pretty text-ink-2">
          The installation continues if you close this page. Leave the machine on.
        </p>
        <div>
          <Button
            disabledReason={
              denied ?? (taskId === null ? 'The service has restarted: wait until the installation ends' : null)
            }
            busy={cancel.isPending}
            onClick={() => void ask()}
          >
            Cancel the installation
          </Button>
        </div>
      </div>
    </Card>
  )
}
