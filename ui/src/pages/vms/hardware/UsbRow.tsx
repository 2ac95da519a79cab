import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { SettingRow } from './SettingRow.tsx'

type UsbDevice = NonNullable<Vm['config']['usbDevices']>[number]

const idOf = ({ vendorId, productId }: UsbDevice) => `${vendorId}:${productId}`

/** Names of the devices that are plugged into the host; reading its hardware takes a moment. */
function useNames(vm: Vm, enabled: boolean): ReadonlyMap<string, string> {
  const plugged = useQuery({ ...queries.hardware(vm.state.hostId), enabled }).data?.usb ?? []
  return new Map(plugged.map(device => [idOf(device), device.name]))
}

/** Devices that are plugged into the host and used by the VM. */
export function UsbRow({ vm }: { vm: Tagged<Vm> }) {
  const current = (vm.config.usbDevices ?? []).map(idOf)
  const names = useNames(vm, current.length > 0)
  return (
    <SettingRow
      vm={vm}
      label="USB devices"
      value={current.map(id => names.get(id) || id).join(', ') || 'None'}
      draft={config => ({ chosen: (config.usbDevices ?? []).map(idOf) })}
      fields={(draft, set) => <UsbChoice vm={vm} chosen={draft.chosen} onChange={chosen => set({ chosen })} />}
      change={({ chosen }) => ({
        usbDevices: chosen.map(id => ({ vendorId: id.slice(0, 4), productId: id.slice(5) })),
      })}
    />
  )
}

type ChoiceProps = { vm: Vm; chosen: readonly string[]; onChange: (chosen: string[]) => void }

function UsbChoice({ vm, chosen, onChange }: ChoiceProps) {
  const names = useNames(vm, true)
  const ids = [...new Set([...chosen, ...names.keys()])]
  if (ids.length === 0) return <p className="text-ink-3">No USB device is plugged into {vm.state.hostName}.</p>
  return (
    <fieldset className="flex flex-col gap-2">
      <legend className="mb-1 text-xs text-ink-3">
        Plugged into {vm.state.hostName}, which cannot use them while the VM does.
      </legend>
      {ids.map(id => (
        <Checkbox
          key={id}
          label={names.get(id) ? `${names.get(id)} (${id})` : id}
          checked={chosen.includes(id)}
          onChange={on => onChange(on ? [...chosen, id] : chosen.filter(each => each !== id))}
        />
      ))}
    </fieldset>
  )
}
