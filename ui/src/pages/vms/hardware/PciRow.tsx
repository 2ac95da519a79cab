import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { pciGroups } from './pci-groups.ts'
import { SettingRow } from './SettingRow.tsx'

/** PCI devices of the host that only this VM uses: graphics cards, network adapters, controllers. */
export function PciRow({ vm }: { vm: Tagged<Vm> }) {
  const current = vm.config.pciDevices ?? []
  return (
    <SettingRow
      vm={vm}
      label="PCI devices"
      value={current.join(', ') || 'None'}
      draft={config => ({ chosen: config.pciDevices ?? [] })}
      fields={(draft, set) => <PciChoice vm={vm} chosen={draft.chosen} onChange={chosen => set({ chosen })} />}
      change={({ chosen }) => ({ pciDevices: chosen })}
    />
  )
}

type ChoiceProps = { vm: Vm; chosen: readonly string[]; onChange: (chosen: string[]) => void }

function PciChoice({ vm, chosen, onChange }: ChoiceProps) {
  const hardware = useQuery(queries.hardware(vm.state.hostId)).data
  if (hardware === undefined) return <p className="text-ink-3">Reading the hardware of {vm.state.hostName}…</p>
  const groups = pciGroups(hardware.pci)
  const known = new Set(groups.flatMap(({ devices }) => devices.map(({ address }) => address)))
  const gone = chosen.filter(address => !known.has(address))
  return (
    <fieldset className="flex flex-col gap-2">
      <legend className="mb-1 text-xs text-ink-3">
        {groups.length === 0
          ? `${vm.state.hostName} cannot pass devices through to VMs. Enable VT-d or AMD-Vi (IOMMU) in its firmware.`
          : 'The host cannot use a device while the VM is running. Devices in the same IOMMU group must be passed ' +
            'through together.'}
      </legend>
      {groups.map(({ id, devices, usedBy }) => {
        const addresses = devices.map(({ address }) => address)
        const others = chosen.filter(address => !addresses.includes(address))
        const isChosen = addresses.some(address => chosen.includes(address))
        return (
          <Checkbox
            key={id}
            label={devices.map(({ device, kind, address }) => `${device || kind} (${address})`).join(' + ')}
            hint={usedBy === null ? `IOMMU group ${id}` : `Used by the host: ${usedBy}`}
            disabled={usedBy !== null && !isChosen}
            checked={isChosen}
            onChange={on => onChange(on ? [...others, ...addresses] : others)}
          />
        )
      })}
      {gone.map(address => (
        <Checkbox
          key={address}
          label={address}
          hint="No longer present in the host"
          checked
          onChange={() => onChange(chosen.filter(each => each !== address))}
        />
      ))}
    </fieldset>
  )
}
