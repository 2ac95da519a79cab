import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { rollingCheck } from '../../api/rolling-queries.ts'
import type { Cluster, RollingCheck } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { SendFile } from '../hosts/updates/SendFile.tsx'

type Props = { cluster: Cluster; update: boolean; onClose: () => void }

const Sentences = ({ lines }: { lines: readonly string[] }) => (
  <ul className="flex flex-col gap-1">
    {lines.map(line => (
      <li key={line}>{line}</li>
    ))}
  </ul>
)

function Checked({ check }: { check: RollingCheck }) {
  const { hosts, version, obstacles, warnings } = check
  return (
    <>
      {obstacles.length > 0 && (
        <Notice tone="bad" title="Not possible at the moment">
          <Sentences lines={obstacles} />
        </Notice>
      )}
      {warnings.length > 0 && (
        <Notice tone="warn">
          <Sentences lines={warnings} />
        </Notice>
      )}
      <p className="text-pretty text-ink-2">
        {version === null ? 'Restart in this order: ' : `Update to version ${version} in this order: `}
        {hosts.map(host => (host.version === version ? `${host.name} (already up to date)` : host.name)).join(', ')}.
      </p>
    </>
  )
}

/** Updates or restarts all hosts, after a check and the choice of what happens to their VMs. */
export function RollingDialog({ cluster, update, onClose }: Props) {
  const denied = useDenied('settings:write')
  const [vms, setVms] = useState<'move' | 'shut-down'>('move')
  const own = useQuery({ ...queries.update(cluster.hostId), enabled: update }).data
  const hasFile = !update || (own !== undefined && own.staged !== null)
  const check = useQuery({ ...rollingCheck(update), enabled: hasFile })
  const start = useAction({
    title: update ? 'Update all hosts' : 'Restart all hosts',
    quiet: true,
    run: () => api('POST', '/cluster/rolling-restart', { body: { update, moveVms: vms === 'move' } }),
    refresh: [['members'], ['tasks']],
    onSuccess: onClose,
  })
  const discard = useAction({
    title: 'Discard the update',
    run: () => api('DELETE', '/hosts/{id}/update/bundle', { params: { id: cluster.hostId } }),
    refresh: [['hosts'], ['members']],
  })
  const isReady = check.data?.obstacles.length === 0
  return (
    <Modal
      open
      onClose={onClose}
      title={update ? 'Update all hosts' : 'Restart all hosts'}
      description="One host at a time: each enters maintenance mode, restarts, and must be healthy before the next one begins."
      footer={
        <>
          {update && hasFile && (
            <Button disabledReason={denied} busy={discard.isPending} onClick={() => discard.mutate()}>
              Use another file
            </Button>
          )}
          <Button onClick={onClose}>Cancel</Button>
          <Button
            variant="danger"
            busy={start.isPending}
            disabledReason={
              denied ?? (isReady ? null : hasFile ? 'The check must succeed first' : 'Choose a file first')
            }
            onClick={() => start.mutate()}
          >
            {update ? 'Update' : 'Restart'}
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-4">
        {update && own?.staged === null && (
          <SendFile
            path="/hosts/{id}/update/bundle"
            hostId={cluster.hostId}
            what="update"
            accept=".lqxupdate"
            denied={denied}
            label="Choose the update"
          />
        )}
        {hasFile && check.isPending && <p role="status">Checking all hosts…</p>}
        {hasFile && check.data && <Checked check={check.data} />}
        <FormError error={check.error ?? start.error} />
        <RadioCards
          label="Virtual machines"
          value={vms}
          onChange={setVms}
          cards={[
            {
              value: 'move',
              label: 'Migrate to other hosts',
              description: 'VMs that cannot be migrated are shut down, and start again after the restart.',
            },
            {
              value: 'shut-down',
              label: 'Shut down',
              description: 'They start again on the same host after its restart.',
            },
          ]}
        />
      </div>
    </Modal>
  )
}
