import { useQuery } from '@tanstack/react-query'
import { Download, PackagePlus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Host, SupportBundle, TaskAccepted } from '../../../../../mgmt/api-types.ts'
import { api, apiUrl } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { TaskProgress } from '../../../components/TaskProgress.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button, buttonClass } from '../../../ui/Button.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { formatBytes } from '../../../util/units.ts'

function Bundle({ host, bundle }: { host: Host; bundle: SupportBundle }) {
  const remove = useAction({
    title: 'Delete the support bundle',
    run: () =>
      api('DELETE', '/hosts/{id}/support-bundles/{bundleId}', { params: { id: host.id, bundleId: bundle.id } }),
    done: 'Support bundle deleted',
    refresh: [['hosts', 'one', host.id, 'support']],
  })
  return (
    <li className="flex flex-wrap items-center gap-x-3 gap-y-1 border-b py-2 last:border-b-0">
      <span className="min-w-0 flex-1">
        Created <Ago at={bundle.createdAt} />, <span className="num">{formatBytes(bundle.sizeBytes)}</span>
        <span className="block text-xs text-ink-3">
          Deleted after download, or <Ago at={bundle.expiresAt} />
        </span>
      </span>
      <a
        href={apiUrl('/hosts/{id}/support-bundles/{bundleId}/content', {
          params: { id: host.id, bundleId: bundle.id },
        })}
        download
        className={buttonClass('default', 'md')}
      >
        <Download />
        Download
      </a>
      <IconButton
        label="Delete this bundle"
        icon={<Trash2 />}
        variant="danger-ghost"
        busy={remove.isPending}
        onClick={() => remove.mutate()}
      />
    </li>
  )
}

/** Creates and downloads support bundles. */
export function SupportDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const [taskId, setTaskId] = useState<string>()
  const bundles = useQuery(queries.supportBundles(host.id))
  const create = useAction<void, TaskAccepted>({
    title: 'Create support bundle',
    run: () => api('POST', '/hosts/{id}/support-bundles', { params: { id: host.id } }),
    refresh: [['tasks']],
    onSuccess: task => setTaskId(task.taskId),
  })
  return (
    <Modal
      open
      onClose={onClose}
      title="Support bundle"
      description="One archive with versions, configuration, hardware, system state, and the journal of this boot and the previous one."
      footer={
        <>
          <Button onClick={onClose}>Close</Button>
          <Button variant="primary" icon={<PackagePlus />} busy={create.isPending} onClick={() => create.mutate()}>
            Create support bundle
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-4">
        <p className="text-xs text-pretty text-ink-3">
          It contains no passwords, tokens, sessions or keys. It does contain names, addresses and serial numbers: check
          it before you share it.
        </p>
        {taskId && <TaskProgress taskId={taskId} label="Collecting" />}
        <QueryState query={bundles} what="the support bundles">
          {items =>
            items.length === 0 ? (
              <p className="py-4 text-center text-ink-3">No support bundles.</p>
            ) : (
              <ul aria-label="Support bundles">
                {items.map(bundle => (
                  <Bundle key={bundle.id} host={host} bundle={bundle} />
                ))}
              </ul>
            )
          }
        </QueryState>
      </div>
    </Modal>
  )
}
