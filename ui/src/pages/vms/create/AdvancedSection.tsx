import { ChevronRight } from 'lucide-react'
import { useState } from 'react'
import { whyHostCannotRun } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import { whyUefiCannotBoot } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { ResourcePoolField } from '../../resource-pools/ResourcePoolField.tsx'
import { folderChoices } from '../folders/FolderDialogs.tsx'
import { useFolders } from '../folders/useFolders.ts'
import { BUS_OPTIONS, busHint } from '../hardware/device-options.ts'
import { TagInput } from '../TagInput.tsx'
import { CpuModelField } from './CpuModelField.tsx'
import type { VmDraft } from './draft.ts'
import { PurposeSection } from './PurposeSection.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** Settings that most VMs leave at their defaults. */
export function AdvancedSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, platform, virtualisation } = form
  const folders = useFolders()
  const [isOpen, setIsOpen] = useState(false)
  const set = (values: Partial<Omit<VmDraft, 'nics' | 'name' | 'nameTyped'>>) => dispatch({ type: 'set', values })
  const refusal =
    virtualisation === 'none'
      ? 'Not available on this host: VMs are emulated and slow.'
      : whyHostCannotRun({ ...platform, guestType: draft.guestType, hardwareVirtualisation: true }, virtualisation)
  return (
    <details
      open={isOpen || Boolean(form.errorOf('tags') ?? form.errorOf('description'))}
      onToggle={event => setIsOpen(event.currentTarget.open)}
      className="group rounded-md border bg-panel"
    >
      <summary className="flex min-h-8 list-none items-center gap-2 px-4 text-sm font-medium select-none [&::-webkit-details-marker]:hidden">
        <ChevronRight aria-hidden className="size-3.5 text-ink-3 transition-transform group-open:rotate-90" />
        Advanced
        <span className="font-normal text-ink-3 max-sm:hidden">Purpose, firmware, emulation, autostart, tags, bus</span>
      </summary>
      <div className="flex flex-col gap-5 border-t px-4 py-3">
        <PurposeSection form={form} />
        <RadioCards
          label="Firmware"
          value={platform.firmware}
          onChange={firmware => set({ firmware, hardwareVirtualisation: undefined })}
          cards={[
            { value: 'uefi', label: 'UEFI', description: 'For all modern operating systems.' },
            { value: 'bios', label: 'BIOS', description: 'For operating systems from before about 2012.' },
          ]}
        />
        <Switch
          label="Hardware virtualisation"
          hint={refusal ?? 'When off, the CPU is emulated: slow, but works on any host.'}
          checked={platform.hardwareVirtualisation}
          disabled={refusal !== undefined}
          onChange={hardwareVirtualisation => set({ hardwareVirtualisation })}
        />
        <CpuModelField form={form} />
        <Switch
          label="Start with the host"
          hint="Starts automatically when the host boots."
          checked={draft.autostart}
          onChange={autostart => set({ autostart })}
        />
        <div className="grid gap-4 sm:grid-cols-2">
          <Field
            label="Disk bus"
            hint={busHint(draft.diskBus)}
            error={whyUefiCannotBoot({ firmware: platform.firmware, bootOrder: ['disk'] }, draft.diskBus)}
          >
            <Select options={BUS_OPTIONS} value={draft.diskBus} onChange={diskBus => set({ diskBus })} />
          </Field>
        </div>
        {folders.length > 0 && (
          <Field label="Folder">
            <Combobox
              items={folderChoices(folders)}
              value={draft.folderId ?? ''}
              onChange={folderId => set({ folderId: folderId || null })}
            />
          </Field>
        )}
        <ResourcePoolField value={draft.resourcePoolId} onChange={resourcePoolId => set({ resourcePoolId })} />
        <Field label="Tags" error={form.errorOf('tags')}>
          <TagInput value={draft.tags} onChange={tags => set({ tags })} />
        </Field>
        <Field label="Description" error={form.errorOf('description')}>
          <TextArea rows={2} value={draft.description} onChange={event => set({ description: event.target.value })} />
        </Field>
      </div>
    </details>
  )
}
