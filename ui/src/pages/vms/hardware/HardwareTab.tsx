import { ChevronRight } from 'lucide-react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { Card } from '../../../ui/Card.tsx'
import { VmSecurityCard } from '../../security-groups/VmSecurityCard.tsx'
import { CdromCard } from './CdromCard.tsx'
import { DisksCard } from './DisksCard.tsx'
import { DriversRow } from './DriversRow.tsx'
import { NetworkCard } from './NetworkCard.tsx'
import { ProcessorOptions, SecurityOptions } from './OptionRows.tsx'
import { PciRow } from './PciRow.tsx'
import { PendingChanges } from './PendingChanges.tsx'
import { PerformanceRows } from './PerformanceRows.tsx'
import { PlatformRows } from './PlatformRows.tsx'
import { CpuRow, MemoryRow, MinimumMemoryRow } from './SizeRows.tsx'
import { UsbRow } from './UsbRow.tsx'
import { VirtioCard } from './VirtioCard.tsx'

/** The virtual hardware of the guest. */
export function HardwareTab({ vm }: { vm: Tagged<Vm> }) {
  const seesHosts = useMayEverywhere('hosts:read')
  return (
    <div className="flex flex-col gap-4 p-5">
      <PendingChanges vm={vm} />
      <Card title="CPU and memory" padded={false}>
        <ul>
          <CpuRow vm={vm} />
          <MemoryRow vm={vm} />
        </ul>
      </Card>
      <DisksCard vm={vm} />
      <CdromCard vm={vm} />
      <NetworkCard vm={vm} />
      <VmSecurityCard vm={vm} />
      <VirtioCard vm={vm} />
      <details className="group rounded-md border bg-panel">
        <summary className="flex min-h-10 list-none items-center gap-2 px-4 text-sm font-medium select-none [&::-webkit-details-marker]:hidden">
          <ChevronRight aria-hidden className="size-3.5 text-ink-3 transition-transform group-open:rotate-90" />
          Advanced
          <span className="font-normal text-ink-3 max-sm:hidden">
            USB and PCI devices, firmware, CPU model, NUMA, limits, TPM
          </span>
        </summary>
        <ul className="border-t">
          {seesHosts && <UsbRow vm={vm} />}
          {seesHosts && <PciRow vm={vm} />}
          <DriversRow vm={vm} />
          <PlatformRows vm={vm} />
          <ProcessorOptions vm={vm} />
          <PerformanceRows vm={vm} />
          {seesHosts && <MinimumMemoryRow vm={vm} />}
          <SecurityOptions vm={vm} />
        </ul>
      </details>
    </div>
  )
}
