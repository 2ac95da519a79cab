import { useQuery } from '@tanstack/react-query'
import type { Network } from '../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { paths } from '../../util/paths.ts'

/** Current DHCP leases. They are polled, because they cause no events. */
export function Leases({ network }: { network: Network }) {
  const enabled = useMayEverywhere('networks:read')
  const query = useQuery({ ...queries.leases(network.id), enabled, refetchInterval: 10_000 })
  const vms = useQuery(queries.allVms()).data ?? []
  const owners = new Map(vms.flatMap(vm => vm.config.nics.map(nic => [nic.mac, vm] as const)))
  if (!enabled) return null
  return (
    <Card title="DHCP leases" padded={false}>
      <QueryState query={query} what="the leases">
        {leases => (
          <SimpleTable
            label="DHCP leases"
            head={['Address', 'MAC address', 'Name', 'Virtual machine', 'Expires']}
            rows={leases.map(lease => {
              const vm = owners.get(lease.mac)
              return {
                key: lease.address,
                cells: [
                  <CopyText key="a" text={lease.address} label="IP address" />,
                  <CopyText key="m" text={lease.mac} label="MAC address" />,
                  lease.hostName ?? '–',
                  vm ? (
                    <TextLink key="v" href={paths.vm(vm.id, 'hardware')}>
                      {vm.name}
                    </TextLink>
                  ) : (
                    '–'
                  ),
                  <Ago key="e" at={lease.expiresAt} />,
                ],
              }
            })}
            empty="No addresses are leased at the moment."
          />
        )}
      </QueryState>
    </Card>
  )
}
