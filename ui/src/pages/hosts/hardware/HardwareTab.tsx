import { useQuery } from '@tanstack/react-query'
import { RotateCw } from 'lucide-react'
import type { Host, Inventory } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Workarounds } from '../workarounds/Workarounds.tsx'
import { Components } from './Components.tsx'
import { Disks, Nics, PciDevices, UsbDevices } from './Devices.tsx'
import { Machine, Memory, Processors, Sensors } from './Machine.tsx'
import { SelfTestCard } from './SelfTestCard.tsx'
import { VirtualFunctionsCard } from './VirtualFunctions.tsx'

function Parts({ host, inventory }: { host: Host; inventory: Inventory }) {
  return (
    <div className="flex flex-col gap-4">
      <Machine inventory={inventory} />
      <Disks disks={inventory.disks} />
      <Components host={host} />
      <div className="grid gap-4 xl:grid-cols-2">
        <Processors inventory={inventory} />
        <Sensors sensors={inventory.sensors} />
      </div>
      <Memory memory={inventory.memory} />
      <Nics nics={inventory.nics} />
      <UsbDevices devices={inventory.usb} />
      <PciDevices devices={inventory.pci} />
      <VirtualFunctionsCard host={host} devices={inventory.pci} />
      <Workarounds host={host} />
    </div>
  )
}

/** Hardware inventory with health. */
export function HardwareTab({ host }: { host: Host }) {
  const inventory = useQuery(queries.hardware(host.id))
  return (
    <div className="flex flex-col gap-3 px-5 py-4">
      <SelfTestCard host={host} />
      <QueryState query={inventory} what="the hardware of this host">
        {data => (
          <>
            <p className="flex flex-wrap items-center gap-3 text-xs text-ink-3">
              <span>
                Updated <Ago at={data.collectedAt} />. Only values reported by the hardware are shown.
              </span>
              <span className="ml-auto">
                <Button icon={<RotateCw />} busy={inventory.isFetching} onClick={() => void inventory.refetch()}>
                  Refresh
                </Button>
              </span>
            </p>
            <Parts host={host} inventory={data} />
          </>
        )}
      </QueryState>
    </div>
  )
}
