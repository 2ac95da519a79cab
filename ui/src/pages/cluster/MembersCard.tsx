import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster, ClusterMember } from '../../../../mgmt/api-types.ts'
import { QUORUM_ADVICE, zonesNeededForQuorum } from '../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { explainCpuBaselines } from '../../../../mgmt/src/model/hardware/cluster-cpu.rules.ts'
import { explainCpuLevel } from '../../../../mgmt/src/model/hardware/cpu-level.rules.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { useDenied } from '../../api/can.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import { clusterMap } from '../../api/map-queries.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { Link } from '../../components/Link.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { cx } from '../../util/cx.ts'
import { paths } from '../../util/paths.ts'
import { isRunning } from '../dashboard/summary.ts'
import { failureOf, failureText, MEMBER_TONES, ROLE_LABELS } from './cluster-labels.ts'
import { ReconnectDialog } from './ReconnectDialog.tsx'
import { RecoverVmsDialog } from './RecoverVmsDialog.tsx'
import { RemoveHostDialog } from './RemoveHostDialog.tsx'
import { RoleDialog } from './RoleDialog.tsx'
import { ZoneDialog } from './ZoneDialog.tsx'

function Status({ member, isInMaintenance }: { member: ClusterMember; isInMaintenance: boolean }) {
  return (
    <span className="flex flex-col items-start py-1">
      <StateBadge {...MEMBER_TONES[member.status]} />
      {isInMaintenance && <span className="text-ink-2">in maintenance mode</span>}
      {member.status === 'unreachable' && member.since && <Ago at={member.since} />}
    </span>
  )
}

/** The hosts of the cluster, as this host sees them. */
export function MembersCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const [removingId, setRemovingId] = useState<string>()
  const removing = cluster.members.find(({ id }) => id === removingId)
  const [recovering, setRecovering] = useState<ClusterMember>()
  const hosts = useQuery(queries.hosts()).data ?? []
  const mapped = useQuery(clusterMap()).data?.hosts ?? []
  const vmsOn = (hostId: string) => {
    const running = mapped.find(({ id }) => id === hostId)?.vms.filter(isRunning) ?? []
    return { running: running.length, restarted: running.filter(vm => vm.protected).length }
  }
  const protection = useQuery(highAvailability()).data
  const processors = explainCpuBaselines(cluster.cpuBaselines) ?? explainCpuLevel(cluster.members.filter(runsVms))
  const [changing, setChanging] = useState<ClusterMember>()
  const [zoning, setZoning] = useState<ClusterMember>()
  const [reconnecting, setReconnecting] = useState<ClusterMember>()
  const isDegraded = cluster.members.some(({ status }) => status === 'unreachable')
  return (
    <Card title="Members" padded={false}>
      <SimpleTable
        label="Members"
        head={['Host', 'Status', 'If it fails', 'Role', 'Zone', 'Address', 'Version', 'Voting', '']}
        empty="This host is not in a cluster."
        rows={cluster.members.map(member => ({
          key: member.id,
          cells: [
            <Link
              key="name"
              href={paths.host(member.id)}
              className="block max-w-40 font-medium whitespace-normal wrap-anywhere hover:underline"
            >
              {member.name}
            </Link>,
            <Status
              key="status"
              member={member}
              isInMaintenance={hosts.find(({ id }) => id === member.id)?.state.maintenance === 'on'}
            />,
            <span key="failure" className={cx('block py-1 whitespace-normal', isDegraded ? 'max-w-44' : 'max-w-64')}>
              {failureOf(member, cluster, vmsOn(member.id), protection?.hosts)}
            </span>,
            ROLE_LABELS[member.role],
            cluster.id === null || member.status !== 'online' ? (
              (member.zone ?? '–')
            ) : (
              <Button
                key="zone"
                size="sm"
                variant="ghost"
                className="-mx-2"
                aria-label={`Set zone of ${member.name}${member.zone ? `, now ${member.zone}` : ''}`}
                disabledReason={denied ?? cluster.readOnlyReason}
                onClick={() => setZoning(member)}
              >
                {member.zone ?? 'Set zone'}
              </Button>
            ),
            <span key="address" className="flex flex-col items-start">
              <span className="num">{member.addresses[0] ?? '–'}</span>
              {member.status === 'unreachable' && (
                <Button
                  size="sm"
                  variant="ghost"
                  className="-mx-2"
                  aria-label={`Reconnect ${member.name}`}
                  disabledReason={denied}
                  onClick={() => setReconnecting(member)}
                >
                  Reconnect
                </Button>
              )}
            </span>,
            member.version,
            member.voter ? 'Yes' : 'No',
            <span key="actions" className={cx('flex gap-1', isDegraded ? 'flex-col items-end py-1' : 'justify-end')}>
              {member.status === 'unreachable' && runsVms(member) && (
                <Button
                  size="sm"
                  aria-label={`Recover VMs of ${member.name}`}
                  disabledReason={denied ?? cluster.readOnlyReason}
                  onClick={() => setRecovering(member)}
                >
                  Recover VMs
                </Button>
              )}
              {cluster.members.length > 1 && member.status === 'online' && (
                <Button
                  size="sm"
                  variant="ghost"
                  aria-label={`Change role of ${member.name}`}
                  disabledReason={denied ?? cluster.readOnlyReason}
                  onClick={() => setChanging(member)}
                >
                  Change role
                </Button>
              )}
              {cluster.id !== null && (
                <Button
                  size="sm"
                  variant="ghost"
                  aria-label={`Remove ${member.name}`}
                  disabledReason={denied}
                  onClick={() => setRemovingId(member.id)}
                >
                  Remove
                </Button>
              )}
            </span>,
          ],
        }))}
      />
      <div className="border-t px-4 py-3 text-pretty text-ink-2">
        {isDegraded ? <Notice tone="warn">{failureText(cluster)}</Notice> : failureText(cluster)}
      </div>
      {zonesNeededForQuorum(cluster.members).map(({ name }) => (
        <div key={name} className="border-t px-4 py-3">
          <Notice tone="warn">
            If the zone {name} fails, the cluster loses quorum. {QUORUM_ADVICE}
          </Notice>
        </div>
      ))}
      <p className="border-t px-4 py-3 text-pretty text-ink-2">
        Feature level {cluster.level.current}. A host must support it to join.
      </p>
      {processors && <p className="border-t px-4 py-3 text-pretty text-ink-2">{processors}</p>}
      {recovering && (
        <RecoverVmsDialog cluster={cluster} member={recovering} onClose={() => setRecovering(undefined)} />
      )}
      {removing && <RemoveHostDialog cluster={cluster} member={removing} onClose={() => setRemovingId(undefined)} />}
      {reconnecting && <ReconnectDialog member={reconnecting} onClose={() => setReconnecting(undefined)} />}
      {changing && <RoleDialog member={changing} onClose={() => setChanging(undefined)} />}
      {zoning && <ZoneDialog cluster={cluster} member={zoning} onClose={() => setZoning(undefined)} />}
    </Card>
  )
}
