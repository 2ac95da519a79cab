import type { Router } from '../../../../mgmt/api-types.ts'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { VmLink } from './RoutedVms.tsx'

/** Which VM has each address that several of them declare. */
export function VirtualAddresses({ router }: { router: Router }) {
  const rows = (router.state.virtualAddresses ?? []).map(({ address, vmIds, activeVmId }) => ({
    key: address,
    cells: [
      address,
      activeVmId === null ? 'Not announced yet' : <VmLink key="active" vmId={activeVmId} />,
      <span key="standby" className="flex flex-wrap gap-x-3">
        {vmIds.map(id => id !== activeVmId && <VmLink key={id} vmId={id} />)}
      </span>,
    ],
  }))
  return (
    <Card title="Virtual addresses" padded={false}>
      <SimpleTable
        label="Virtual addresses"
        head={['Address', 'Active VM', 'Other VMs']}
        rows={rows}
        empty="Declare the same address for several VMs, as keepalived needs, and the router delivers to the VM that has it."
      />
    </Card>
  )
}
