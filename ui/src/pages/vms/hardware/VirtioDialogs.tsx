import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { TaskAccepted, Vm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { vmApi } from '../vm-api.ts'
import { isOn } from '../vm-state.ts'

type Props = { vm: Vm; onClose: () => void }

/** The first step for Windows, which boots from a VirtIO disk only after it has used one. */
export function PrepareVirtio({ vm, onClose }: Props) {
  const isos = (useQuery(queries.images()).data ?? []).filter(image => image.state.kind === 'iso')
  const [chosen, setImageId] = useState<string>()
  const imageId = chosen ?? isos.find(({ name }) => /virtio/i.test(name))?.id ?? ''
  return (
    <Step
      title={`Prepare ${vm.name} for VirtIO`}
      action="Prepare"
      done={`Preparing ${vm.name} for VirtIO`}
      run={() => vmApi.prepareVirtio(vm.id, imageId || undefined)}
      onClose={onClose}
    >
      <p>
        Windows boots from a VirtIO disk only after it has used one. This inserts the driver CD and adds a temporary 1
        GiB disk. Run the installer on the CD in Windows, then return here to switch.
      </p>
      <Field
        label="Driver CD"
        hint={`Upload virtio-win.iso under Storage → Images if it is not listed.${isOn(vm) ? ' It replaces the current CD.' : ''}`}
      >
        <Select
          options={[
            { value: '', label: 'None: the drivers are installed' },
            ...isos.map(({ id, name }) => ({ value: id, label: name })),
          ]}
          value={imageId}
          onChange={setImageId}
        />
      </Field>
    </Step>
  )
}

export function SwitchToVirtio({ vm, onClose }: Props) {
  return (
    <Step
      title={`Switch ${vm.name} to VirtIO?`}
      action={isOn(vm) ? 'Restart and switch' : 'Switch'}
      done={`Switching ${vm.name} to VirtIO`}
      run={() => vmApi.switchToVirtio(vm.id)}
      onClose={onClose}
    >
      <ol className="list-decimal pl-5">
        {isOn(vm) && <li>The guest is shut down.</li>}
        {vm.config.disks.some(disk => disk.temporary) && <li>The temporary disk is deleted with its content.</li>}
        <li>A snapshot is taken, so that you can switch back.</li>
        <li>All disks and network adapters become VirtIO devices. MAC addresses are kept.</li>
        {isOn(vm) && <li>The VM starts again.</li>}
      </ol>
      <p className="text-ink-2">
        {vm.config.guestType === 'windows'
          ? 'Windows sees new network adapters: note their static IP addresses first. Data disks may be offline afterwards.'
          : 'The guest needs VirtIO drivers at boot. On RHEL and SUSE, run “dracut -f --no-hostonly” first. Disks are renamed, such as sda to vda: mount them by UUID.'}
      </p>
    </Step>
  )
}

type StepProps = {
  title: string
  action: string
  done: string
  run: () => Promise<TaskAccepted>
  onClose: () => void
  children: ReactNode
}

function Step({ title, action, done, run, onClose, children }: StepProps) {
  const step = useAction({
    title,
    run,
    done,
    refresh: [['vms'], ['volumes'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog onClose={onClose} title={title} action={action} submit={step}>
      {children}
    </FormDialog>
  )
}
