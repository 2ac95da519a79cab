import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { type Platform, whyHostCannotRun } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import { GUEST_TYPES, GUESTS } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { BOOT_LABELS, BootOrder } from '../BootOrder.tsx'
import { SettingRow } from './SettingRow.tsx'

const FIRMWARES = [
  { value: 'uefi', label: 'UEFI' },
  { value: 'bios', label: 'BIOS' },
] as const

/** Firmware and platform of the VM. */
export function PlatformRows({ vm }: { vm: Tagged<Vm> }) {
  const { guestType, firmware, hardwareVirtualisation, bootOrder } = vm.config
  const host = useQuery(queries.hosts()).data?.find(each => each.id === vm.state.hostId)
  const checked = <C extends Partial<Platform & Pick<Vm['config'], 'guestType'>>>(change: C): C | string =>
    (host && whyHostCannotRun({ ...vm.config, ...change }, host.state.virtualisation)) ?? change
  return (
    <>
      <SettingRow
        vm={vm}
        label="Guest OS"
        value={GUESTS[guestType].label}
        draft={({ guestType }) => ({ guestType })}
        fields={(draft, set) => (
          <Field label="Guest OS" hint="Sets the hardware clock: local time for Windows, UTC for others.">
            <Select options={GUEST_TYPES} value={draft.guestType} onChange={value => set({ guestType: value })} />
          </Field>
        )}
        change={checked}
      />
      <SettingRow
        vm={vm}
        label="Firmware"
        value={firmware === 'uefi' ? 'UEFI' : 'BIOS'}
        draft={({ firmware }) => ({ firmware })}
        fields={(draft, set) => (
          <Field label="Firmware" hint="An installed OS usually boots only with the firmware it was installed with.">
            <Select options={FIRMWARES} value={draft.firmware} onChange={value => set({ firmware: value })} />
          </Field>
        )}
        change={checked}
      />
      <SettingRow
        vm={vm}
        label="Virtualisation"
        value={hardwareVirtualisation ? 'Hardware' : 'Emulation (slow)'}
        draft={({ hardwareVirtualisation }) => ({ hardwareVirtualisation })}
        fields={(draft, set) => (
          <Switch
            label="Hardware virtualisation"
            hint="When off, the CPU is emulated: slow, but works on any host."
            checked={draft.hardwareVirtualisation}
            onChange={value => set({ hardwareVirtualisation: value })}
          />
        )}
        change={checked}
      />
      <SettingRow
        vm={vm}
        label="Boot order"
        value={bootOrder.map(device => BOOT_LABELS[device]).join(', ')}
        draft={({ bootOrder }) => ({ bootOrder: bootOrder as readonly (typeof bootOrder)[number][] })}
        fields={(draft, set) => (
          <BootOrder value={draft.bootOrder} onChange={value => set({ bootOrder: value })} disabledReason={null} />
        )}
        change={draft =>
          draft.bootOrder.length === 0 ? 'Choose at least one device' : { bootOrder: [...draft.bootOrder] }
        }
      />
    </>
  )
}
