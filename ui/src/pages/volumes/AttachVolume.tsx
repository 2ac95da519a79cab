import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Volume } from '../../../../mgmt/api-types.ts'
import { isSameProject } from '../../../../mgmt/src/core/api/project-id.ts'
import { whyNot } from '../../../../mgmt/src/vms/vm.rules.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { byName } from '../../util/sort.ts'
import { BUS_OPTIONS } from '../vms/hardware/device-options.ts'
import { type VmDisk, vmApi } from '../vms/vm-api.ts'

/** Attaches a free volume to a VM as a disk. */
export function AttachVolume({ volume, onClose }: { volume: Volume; onClose: () => void }) {
  const vms = (useQuery(queries.vms()).data ?? []).filter(vm => isSameProject(vm, volume))
  const [vmId, setVmId] = useState<string | null>(null)
  const [bus, setBus] = useState<VmDisk['bus']>('virtio')
  const vm = vms.find(each => each.id === vmId)
  const attach = useAction({
    title: `Attach ${volume.name}`,
    run: (id: string) => vmApi.addDisk(id, { volumeId: volume.id, bus }),
    done: `Attaching ${volume.name}`,
    refresh: [['volumes'], ['vms'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = vm ? (whyNot('attachDisk', vm) ?? null) : 'Choose a VM first'
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Attach ${volume.name}`}
      action="Attach"
      reason={reason}
      submit={attach}
      onSubmit={() => vm && attach.mutate(vm.id)}
    >
      <Field label="Virtual machine" error={vm && reason}>
        <Combobox
          items={vms
            .toSorted(byName)
            .map(each => ({ value: each.id, label: each.name, description: each.state.hostName }))}
          value={vmId}
          onChange={setVmId}
          placeholder="Choose a VM"
        />
      </Field>
      <Field label="Bus">
        <Select options={BUS_OPTIONS} value={bus} onChange={setBus} />
      </Field>
    </FormDialog>
  )
}
