import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, FailoverState } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { EnableFailoverDialog } from './EnableFailoverDialog.tsx'
import { LostStorageField } from './LostStorageField.tsx'

/** The only voting host: without it, there is no quorum. */
const onlyVoter = ({ members }: Cluster): string | undefined => {
  const [first, ...more] = members.filter(({ voter }) => voter)
  return more.length === 0 ? first?.name : undefined
}

const FENCING = { bmc: ' (BMC)', storage: ' (storage)', watchdog: '' }
const WATCHDOGS = { hardware: 'Hardware', software: 'Software only' }

function Hosts({ hosts }: Pick<FailoverState, 'hosts'>) {
  return (
    <SimpleTable
      label="Protected hosts"
      head={['Host', 'Running protected VMs', 'Watchdog', 'Failover after', 'Problem']}
      empty="There are no hosts."
      rows={hosts.map(({ id, name, vms, watchdog, fencing, failoverSeconds, problem }) => ({
        key: id,
        cells: [
          <span key="name" className="font-medium">
            {name}
          </span>,
          vms,
          watchdog === null ? '–' : WATCHDOGS[watchdog],
          failoverSeconds === null ? '–' : `${failoverSeconds} s${FENCING[fencing ?? 'watchdog']}`,
          <span key="problem" className="block max-w-100 whitespace-normal">
            {problem ?? '–'}
          </span>,
        ],
      }))}
    />
  )
}

/** Turns high availability on and off, and shows which hosts and VMs it protects. */
export function HighAvailabilityCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const state = useQuery(highAvailability()).data
  const [isAsking, setAsking] = useState(false)
  const disable = useAction({
    title: 'Disable high availability',
    run: () => api('PATCH', '/cluster/high-availability', { body: { enabled: false } }),
    refresh: [['members'], ['vms']],
  })
  if (state === undefined) return null
  const enabled = state.enabled && !disable.isPending
  const voter = onlyVoter(cluster)
  const warning =
    voter &&
    `If ${voter} fails, there is no failover, because it is the only voting host. Add a witness or a third host.`
  const hosts = state.hosts.filter(({ id }) => cluster.members.find(member => member.id === id)?.role !== 'witness')
  const withSoftdog = hosts.filter(({ watchdog }) => watchdog === 'software').map(({ name }) => name)
  return (
    <Card title="High availability" padded={false}>
      <div className="flex flex-col gap-3 px-4 py-3">
        <Switch
          label="Restart virtual machines on other hosts when their host fails"
          hint="Failover takes about 45 seconds and requires disks in shared pools. A host without quorum pauses these VMs after 20 seconds, so that no VM runs twice."
          checked={enabled}
          disabled={denied !== null || cluster.readOnlyReason !== null || disable.isPending}
          onChange={on => (on ? setAsking(true) : disable.mutate())}
        />
        {enabled && (
          <LostStorageField
            value={state.lostStorage ?? 'conservative'}
            disabled={denied !== null || cluster.readOnlyReason !== null}
          />
        )}
        {state.enabled && warning && <Notice tone="warn">{warning}</Notice>}
        {withSoftdog.length > 0 && (
          <Notice tone="info">
            No hardware watchdog was found on {withSoftdog.join(', ')}. The software watchdog cannot reset a host whose
            kernel has stopped. Enable the watchdog in the firmware settings, if there is one.
          </Notice>
        )}
      </div>
      {state.enabled && (
        <div className="border-t">
          <Hosts hosts={hosts} />
        </div>
      )}
      {isAsking && <EnableFailoverDialog cluster={cluster} warning={warning} onClose={() => setAsking(false)} />}
    </Card>
  )
}
