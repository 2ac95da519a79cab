import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, HostIscsi } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { ConnectDialog } from './ConnectDialog.tsx'
import { SharedTargets } from './SharedTargets.tsx'
import { TARGET_STATES } from './target-states.ts'

type Target = HostIscsi['targets'][number]

function Targets({ host, targets }: { host: Host; targets: Target[] }) {
  const denied = useDenied('settings:write')
  const disconnect = useAction<Target>({
    title: ({ target }) => `Disconnect ${target}`,
    run: ({ id }) => api('DELETE', '/hosts/{id}/iscsi/targets/{targetId}', { params: { id: host.id, targetId: id } }),
    refresh: [['hosts', 'one', host.id], ['tasks']],
  })
  const ask = async (target: Target) => {
    const message = `${host.name} loses access to the target’s disks. Their data is kept. Remove any pools on them first.`
    if (await confirm({ title: `Disconnect ${target.target}?`, message, action: 'Disconnect' }))
      disconnect.mutate(target)
  }
  return (
    <SimpleTable
      label="iSCSI targets"
      head={['Target', 'Status', 'Authentication', 'Portals', 'Disks', '']}
      empty="Not connected to any storage system."
      rows={targets.map(each => ({
        key: each.id,
        cells: [
          <span key="target" className="font-mono text-xs">
            {each.target}
          </span>,
          <div key="state" className="max-w-80 whitespace-normal">
            <StateBadge {...TARGET_STATES[each.state]} />
            {each.problem && <p className="text-xs text-pretty text-ink-2">{each.problem}</p>}
          </div>,
          each.user === null ? 'None' : `${each.mutualUser === undefined ? '' : 'Mutual '}CHAP`,
          <ul key="portals" className="num">
            {each.portals.map(({ address, connected }) => (
              <li key={address} className={connected ? undefined : 'text-ink-3'}>
                {address}
                {!connected && ' (missing)'}
              </li>
            ))}
          </ul>,
          <ul key="disks" className="font-mono text-xs">
            {each.disks.map(disk => (
              <li key={disk}>{disk}</li>
            ))}
          </ul>,
          <Button
            key="disconnect"
            size="sm"
            variant="ghost"
            aria-label={`Disconnect ${each.target}`}
            disabledReason={denied}
            onClick={() => void ask(each)}
          >
            Disconnect
          </Button>,
        ],
      }))}
    />
  )
}

/** Storage systems whose disks a host uses over the network. */
export function IscsiCard({ host }: { host: Host }) {
  const denied = useDenied('settings:write')
  const query = useQuery(queries.iscsi(host.id))
  const [isOpen, setIsOpen] = useState(false)
  const rescan = useAction({
    title: 'Rescan the iSCSI targets',
    run: () => api('POST', '/hosts/{id}/iscsi/actions/rescan', { params: { id: host.id } }),
    done: 'Rescan complete',
    refresh: [['hosts', 'one', host.id]],
  })
  const actions = (
    <span className="flex gap-2">
      {query.data && query.data.targets.length > 0 && (
        <Button size="sm" busy={rescan.isPending} disabledReason={denied} onClick={() => rescan.mutate()}>
          Rescan
        </Button>
      )}
      <Button size="sm" disabledReason={denied} onClick={() => setIsOpen(true)}>
        Connect…
      </Button>
    </span>
  )
  return (
    <Card title="iSCSI" padded={false} actions={actions}>
      <QueryState query={query} what="the iSCSI targets">
        {({ initiatorName, targets }) => (
          <>
            <p className="border-b px-4 py-3 text-pretty text-ink-2">
              Initiator name of this host, which the storage system must allow:{' '}
              <CopyText text={initiatorName} label="initiator name" evident />
            </p>
            <Targets host={host} targets={targets} />
            <SharedTargets />
          </>
        )}
      </QueryState>
      {isOpen && <ConnectDialog host={host} onClose={() => setIsOpen(false)} />}
    </Card>
  )
}
