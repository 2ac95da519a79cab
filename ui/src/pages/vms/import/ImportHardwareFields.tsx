import type { ImportPreview } from '../../../../../mgmt/api-types.ts'
import { BUSES, NIC_MODELS } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { GUEST_TYPES } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import type { ImportChoices } from '../../../../../mgmt/src/vms/import/import.schema.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'

const FIRMWARES = [
  { value: 'uefi', label: 'UEFI' },
  { value: 'bios', label: 'BIOS' },
] as const

const AUTOMATIC = 'automatic'

function withAutomatic<V extends string>(all: Record<V, { label: string }>) {
  const options = (Object.keys(all) as V[]).map(value => ({ value, label: all[value].label }))
  return [{ value: AUTOMATIC, label: 'Automatic' } as const, ...options]
}

type Props = {
  preview: ImportPreview
  choices: Partial<ImportChoices>
  onChange: (change: Partial<ImportChoices>) => void
}

/** The choices that decide whether the guest boots. */
export function ImportHardwareFields({ preview, choices, onChange }: Props) {
  return (
    <div className="grid grid-cols-2 gap-4">
      <Field label="Guest OS">
        <Select
          options={GUEST_TYPES}
          value={choices.guestType ?? preview.guestType}
          onChange={guestType => onChange({ guestType })}
        />
      </Field>
      <Field label="Firmware">
        <Select
          options={FIRMWARES}
          value={choices.firmware ?? preview.firmware}
          onChange={firmware => onChange({ firmware })}
        />
      </Field>
      <Field label="Disk bus">
        <Select
          options={withAutomatic(BUSES)}
          value={choices.diskBus ?? AUTOMATIC}
          onChange={bus => onChange({ diskBus: bus === AUTOMATIC ? undefined : bus })}
        />
      </Field>
      <Field label="Adapter model">
        <Select
          options={withAutomatic(NIC_MODELS)}
          value={choices.nicModel ?? AUTOMATIC}
          onChange={model => onChange({ nicModel: model === AUTOMATIC ? undefined : model })}
        />
      </Field>
    </div>
  )
}

const HINTS = { absent: 'Not included in the export.', 'in-use': 'Already in use by another VM.', free: undefined }

/** The VM's identity for DHCP servers and licences. */
export function ImportIdentityFields({ preview: { identity, nics }, choices, onChange }: Props) {
  return (
    <>
      {nics.length > 0 && (
        <Switch
          label="Keep MAC addresses"
          hint={HINTS[identity.macAddresses]}
          disabled={identity.macAddresses === 'absent'}
          checked={choices.keepMacAddresses === true}
          onChange={keepMacAddresses => onChange({ keepMacAddresses })}
        />
      )}
      <Switch
        label="Keep BIOS UUID and serial number"
        hint={HINTS[identity.biosUuid]}
        disabled={identity.biosUuid === 'absent'}
        checked={choices.keepBiosUuid === true}
        onChange={keepBiosUuid => onChange({ keepBiosUuid })}
      />
    </>
  )
}
