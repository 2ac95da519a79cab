import {
  PURPOSES,
  type Purpose,
  type PurposeName,
  type PurposeOptions,
} from '../../../../../mgmt/src/vms/hardware/purposes.rules.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

type Option = keyof PurposeOptions

const DESCRIPTIONS: Record<PurposeName, string> = {
  general: 'No special settings',
  server: 'Autostart, watchdog',
  database: 'Autostart, thick, protected',
  desktop: 'Clipboard, Full HD',
  firewall: 'Autostart, two adapters',
  hypervisor: 'Runs VMs of its own',
}
const CARDS = (Object.keys(PURPOSES) as PurposeName[]).map(value => ({
  value,
  label: PURPOSES[value].label,
  description: DESCRIPTIONS[value],
}))

const textsOf = (options: PurposeOptions): Record<Option, { label: string; hint: string }> => ({
  watchdog: { label: 'Reset when the guest hangs', hint: 'The guest has to run a watchdog service.' },
  ioThreads: { label: `${options.ioThreads} I/O threads`, hint: 'For VirtIO and SCSI disks.' },
  protected: { label: 'Protect from deletion', hint: 'Until you disable that in its settings.' },
  clipboard: { label: 'Shared clipboard', hint: 'Its snapshots then cannot include memory.' },
  resolution: { label: `Display with ${options.resolution}`, hint: 'The guest can choose another resolution.' },
  networkQueues: { label: `${options.networkQueues} network queues`, hint: 'For each VirtIO adapter.' },
  nestedVirtualisation: { label: 'Nested virtualisation', hint: "The host's CPU has to support it." },
})

/** Without these, a VM would get the option by default. */
const DECLINED: PurposeOptions = { watchdog: 'none', networkQueues: 1, ioThreads: 1, nestedVirtualisation: 'off' }

/** Fills the form for a purpose, and shows those of its settings that have no other field. */
export function PurposeSection({ form: { draft, dispatch, networks = [] } }: { form: VmCreateForm }) {
  const { options }: Purpose = PURPOSES[draft.purpose]
  const toggle = (key: Option, isOn: boolean) =>
    dispatch({ type: 'set', values: { options: { ...draft.options, [key]: (isOn ? options : DECLINED)[key] } } })
  return (
    <div className="flex flex-col gap-3">
      <RadioCards
        label="Purpose"
        columns={3}
        cards={CARDS}
        value={draft.purpose}
        onChange={purpose => dispatch({ type: 'purpose', purpose, networkIds: networks.map(({ id }) => id) })}
      />
      {(Object.keys(options) as Option[]).map(key => (
        <Checkbox
          key={key}
          {...textsOf(options)[key]}
          checked={draft.options[key] === options[key]}
          onChange={isOn => toggle(key, isOn)}
        />
      ))}
    </div>
  )
}
