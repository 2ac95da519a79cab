import { useQuery } from '@tanstack/react-query'
import { Undo2, Zap } from 'lucide-react'
import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { hasEmulatedDevices, needsPreparation } from '../../../../../mgmt/src/vms/devices/virtio.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { vmApi } from '../vm-api.ts'
import { isOn } from '../vm-state.ts'
import { PrepareVirtio, SwitchToVirtio } from './VirtioDialogs.tsx'

/** Offers to switch a VM with emulated devices to VirtIO, and afterwards to switch back. */
export function VirtioCard({ vm }: { vm: Vm }) {
  const snapshots = useQuery(queries.snapshots(vm.id)).data?.items ?? []
  const before = snapshots.findLast(({ config, state }) => config.beforeVirtio && state.phase === 'ready')
  if (hasEmulatedDevices(vm.config) && vm.config.disks.length > 0) return <Offer vm={vm} />
  return before === undefined ? null : <WayBack vm={vm} before={before} />
}

function Offer({ vm }: { vm: Vm }) {
  const [dialog, setDialog] = useState<'prepare' | 'switch' | null>(null)
  const denied = useDenied('vms:write')
  const isFirstStep = needsPreparation(vm.config)
  const verb = isFirstStep ? 'attachDisk' : vm.state.power === 'running' ? 'shutdown' : 'changeBus'
  return (
    <Card
      title="VirtIO"
      actions={
        <Button
          icon={<Zap />}
          disabledReason={denied ?? whyNot(verb, vm)}
          onClick={() => setDialog(isFirstStep ? 'prepare' : 'switch')}
        >
          {isFirstStep ? 'Prepare for VirtIO' : 'Switch to VirtIO'}
        </Button>
      }
    >
      <p className="text-ink-2">
        {vm.config.disks.some(disk => disk.temporary)
          ? 'Install the drivers from the CD in the guest. When it shows the temporary 1 GiB disk, switch to VirtIO.'
          : 'This VM has emulated disks or network adapters. VirtIO devices are faster and use less CPU time.'}
      </p>
      {dialog === 'prepare' && <PrepareVirtio vm={vm} onClose={() => setDialog(null)} />}
      {dialog === 'switch' && <SwitchToVirtio vm={vm} onClose={() => setDialog(null)} />}
    </Card>
  )
}

function WayBack({ vm, before }: { vm: Vm; before: Snapshot }) {
  const denied = useDenied('vms:write')
  const undo = useAction({
    title: `Switch ${vm.name} back`,
    run: () => vmApi.undoVirtio(vm.id, before.id),
    done: `${vm.name} was switched back to its previous devices`,
    refresh: [['vms']],
  })
  const whileOn = isOn(vm) ? 'Shut down or stop the VM first' : undefined
  return (
    <Card
      title="VirtIO"
      actions={
        <Button
          icon={<Undo2 />}
          busy={undo.isPending}
          disabledReason={denied ?? whileOn ?? whyNot('changeBus', vm)}
          onClick={() => undo.mutate()}
        >
          Switch back
        </Button>
      }
    >
      <p className="text-ink-2">
        This VM was switched to VirtIO. If the guest does not boot or has no network, stop it and switch back: its data
        is kept. If it works, delete the snapshot “{before.name}”.
      </p>
    </Card>
  )
}
