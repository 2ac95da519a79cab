import type { Vm } from '../../../../../mgmt/api-types.ts'
import { LoadSection } from '../../../components/load/LoadSection.tsx'

/** The VM's load over time. */
export function VmCharts({ vm }: { vm: Vm }) {
  return (
    <LoadSection
      title={<h2 className="mr-auto font-medium">Load</h2>}
      subject={{ kind: 'vms', id: vm.id, name: vm.name }}
      memory={vm.config.memoryMiB}
    />
  )
}
