import { useQuery } from '@tanstack/react-query'
import { Route } from 'lucide-react'
import type { NetworkAdapter, Vm } from '../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { paths } from '../../util/paths.ts'
import { AdapterTable } from './AdapterTable.tsx'

/** The security groups of a VM. */
export function VmSecurityCard({ vm }: { vm: Vm }) {
  const mayTrace = useMayEverywhere('networks:read')
  const adapters = useQuery(securityQueries.adapters({ vmId: vm.id })).data ?? []
  const groups = useQuery(securityQueries.allGroups()).data
  const go = useNavigateTo()
  const [nic] = vm.config.nics
  if (nic === undefined || adapters.length === 0) return null
  const cell = ({ securityGroupIds }: NetworkAdapter) => (
    <span className="flex gap-2">
      {securityGroupIds.length === 0 && <TextLink href={paths.securityGroups()}>None</TextLink>}
      {groups
        ?.filter(({ id }) => securityGroupIds.includes(id))
        .map(({ id, name }) => (
          <TextLink key={id} href={paths.securityGroup(id)}>
            {name}
          </TextLink>
        ))}
      {groups && securityGroupIds.some(id => !groups.some(group => group.id === id)) && (
        <span className="text-ink-2">Mandatory rules of the administrator</span>
      )}
    </span>
  )
  return (
    <Card
      title="Security groups"
      padded={false}
      actions={
        mayTrace && (
          <Button icon={<Route />} onClick={() => go(paths.networkTrace(nic.id))}>
            Trace a connection
          </Button>
        )
      }
    >
      <AdapterTable
        label="Security groups"
        adapters={adapters}
        vms={[vm]}
        first={{ header: 'Groups', cell }}
        empty=""
      />
    </Card>
  )
}
