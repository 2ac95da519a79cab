import { useQuery } from '@tanstack/react-query'
import type { Network } from '../../../../mgmt/api-types.ts'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'
import { withProjectNames } from '../../api/shown-names.ts'
import { TextLink } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { stateView } from '../vms/vm-state.ts'
import { addressesIn } from './network-view.ts'

/** The rest is in the list of VMs. */
const SHOWN = 50

/** VMs with a network adapter in this network. */
export const useConnectedVms = ({ id }: Network) =>
  (useQuery(queries.allVms()).data ?? []).filter(vm => vm.config.nics.some(nic => nic.networkId === id))

export function ConnectedVms({ network }: { network: Network }) {
  const connected = withProjectNames(useConnectedVms(network), useProjects())
  const networks = useQuery(queries.allNetworks()).data ?? []
  return (
    <Card title={`Virtual machines (${connected.length})`} padded={false}>
      <SimpleTable
        label="Virtual machines on this network"
        head={['Name', 'Status', 'Host', 'MAC addresses', 'IP addresses']}
        rows={connected.slice(0, SHOWN).map(vm => ({
          key: vm.id,
          cells: [
            <TextLink key="n" href={paths.vm(vm.id, 'hardware')}>
              {vm.name}
            </TextLink>,
            <StateBadge key="s" {...stateView(vm)} />,
            vm.state.hostName,
            <span key="m" className="font-mono text-xs">
              {vm.config.nics
                .filter(nic => nic.networkId === network.id)
                .map(nic => nic.mac)
                .join(', ')}
            </span>,
            <span key="a" className="font-mono text-xs">
              {addressesIn(network, vm, networks).join(', ') || '–'}
            </span>,
          ],
        }))}
        empty={'No VM is connected to this network.'}
      />
      {connected.length > SHOWN && (
        <p className="border-t px-4 py-2 text-xs text-ink-3">and {connected.length - SHOWN} more</p>
      )}
    </Card>
  )
}
