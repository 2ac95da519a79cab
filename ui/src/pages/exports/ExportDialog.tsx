import { useQuery } from '@tanstack/react-query'
import { Download, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Export, TaskAccepted, Vm, Volume } from '../../../../mgmt/api-types.ts'
import { omittedFromOva } from '../../../../mgmt/src/vms/ovf/omitted-settings.rules.ts'
import { api, apiUrl } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { queryClient } from '../../api/query-client.ts'
import { Ago } from '../../components/Ago.tsx'
import { TaskProgress } from '../../components/TaskProgress.tsx'
import { useAction } from '../../components/useAction.ts'
import { succeeded } from '../../plan/remedies.ts'
import { showToast } from '../../stores/toast.ts'
import { Button, buttonClass } from '../../ui/Button.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { formatBytes } from '../../util/units.ts'
import { PoolField } from '../volumes/PoolField.tsx'

const contentOf = (exportId: string) => apiUrl('/exports/{id}/content', { params: { id: exportId } })

/** Starts a download in the browser, which continues when this page is left. */
function download(exportId: string): void {
  const link = document.createElement('a')
  link.href = contentOf(exportId)
  link.download = ''
  link.click()
}

/** Outlasts the dialog. A task that fails reports that itself. */
async function downloadWhenReady(name: string, { taskId, resourceId }: TaskAccepted): Promise<void> {
  const isReady = await succeeded(taskId).then(
    () => true,
    () => false,
  )
  if (!isReady || resourceId === undefined) return
  void queryClient.invalidateQueries({ queryKey: ['exports'] })
  download(resourceId)
  showToast({ tone: 'ok', title: `The export of ${name} is ready, and is being downloaded` })
}

function Row({ made }: { made: Export }) {
  const remove = useAction({
    title: `Delete ${made.fileName}`,
    run: () => api('DELETE', '/exports/{id}', { params: { id: made.id } }),
    refresh: [['exports'], ['pools']],
  })
  return (
    <li className="flex flex-wrap items-center gap-x-3 gap-y-1 border-b py-2 last:border-b-0">
      <span className="min-w-0 flex-1">
        {made.fileName}, <span className="num">{formatBytes(made.sizeBytes)}</span>
        <span className="block text-xs text-ink-3">
          Deleted <Ago at={made.expiresAt} />
        </span>
      </span>
      <a href={contentOf(made.id)} download className={buttonClass('default', 'md')}>
        <Download />
        Download
      </a>
      <IconButton
        label={`Delete ${made.fileName}`}
        icon={<Trash2 />}
        variant="danger-ghost"
        busy={remove.isPending}
        onClick={() => remove.mutate()}
      />
    </li>
  )
}

type Props = { of: Vm | Volume; kind: 'vms' | 'volumes'; onClose: () => void }

const ALWAYS_OMITTED = ['UEFI variables', 'TPM state', 'snapshots', 'memberships other than by tags']

const TEXTS = {
  vms: 'An OVA with the VM’s settings and disks, for import here or into other products.',
  volumes: 'A qcow2 file with the full contents of the volume.',
}

/** Empty for a volume in a shared pool: any host may export it, so only shared pools are offered. */
function useExportingHostId({ config, state }: Vm | Volume): string {
  const pools = useQuery(queries.pools()).data
  if ('hostName' in state) return state.hostId
  const pool = pools?.find(({ id }) => 'poolId' in config && id === config.poolId)?.config
  return pool === undefined || pool.shared ? '' : pool.hostId
}

/** Exports a VM or a volume, and downloads the file when it is ready. */
export function ExportDialog({ of, kind, onClose }: Props) {
  const [begun, setBegun] = useState<TaskAccepted>()
  const [poolId, setPoolId] = useState<string | null>(null)
  const hostId = useExportingHostId(of)
  const made = (useQuery(queries.exports()).data ?? []).filter(each => each.of.id === of.id)
  const start = useAction<void, TaskAccepted>({
    title: `Export ${of.name}`,
    run: () => api('POST', `/${kind}/{id}/actions/export`, { params: { id: of.id }, query: poolId ? { poolId } : {} }),
    refresh: [['tasks']],
    onSuccess(accepted) {
      setBegun(accepted)
      void downloadWhenReady(of.name, accepted)
    },
  })
  return (
    <Modal
      open
      onClose={onClose}
      title={`Export ${of.name}`}
      description={TEXTS[kind]}
      footer={
        <>
          <Button onClick={onClose}>Close</Button>
          <Button variant="primary" busy={start.isPending} onClick={() => start.mutate()}>
            Export
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-4">
        <p className="text-xs text-pretty text-ink-3">
          The host first creates the file, which takes up space in a pool. The download starts when it is ready, even if
          you close this dialog.
        </p>
        {'disks' in of.config && (
          <p className="text-xs text-pretty text-ink-3">
            Not included: {[...ALWAYS_OMITTED, ...omittedFromOva(of.config)].join(', ')}.
          </p>
        )}
        <PoolField
          content="images"
          hostId={hostId}
          automaticLabel="Automatic: a pool with enough free space"
          value={poolId}
          onChange={setPoolId}
        />
        {begun && <TaskProgress taskId={begun.taskId} label={`Export of ${of.name}`} />}
        {made.length > 0 && (
          <ul aria-label="Exports">
            {made.map(each => (
              <Row key={each.id} made={each} />
            ))}
          </ul>
        )}
      </div>
    </Modal>
  )
}
