import { useState } from 'react'
import type { Host, KernelSettings } from '../../../../../mgmt/api-types.ts'
import { CONFIRM_MINUTES } from '../../../../../mgmt/src/host/workarounds/kernel.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { withCurrent } from '../../../api/current.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { HostPowerDialog } from '../HostPowerDialog.tsx'
import { KernelDialog } from './KernelDialog.tsx'

const ROWS = [
  ['arguments', 'Kernel arguments'],
  ['moduleOptions', 'Module options'],
  ['blockedModules', 'Blocked modules'],
] as const

const list = (key: string, words: readonly string[]) =>
  words.length === 0 ? (
    'None'
  ) : (
    <span key={key} className="font-mono text-xs whitespace-pre-line">
      {words.join('\n')}
    </span>
  )

type Props = { host: Host; kernel: Tagged<KernelSettings>; blocked: string | null }

/** The confirmed kernel settings, beside those that are being tried. */
export function KernelCard({ host, kernel, blocked }: Props) {
  const [dialog, setDialog] = useState<'edit' | 'reboot'>()
  const cannotReboot = useDenied('hosts:power')
  const { config, state } = kernel
  const trial = state.nextBoot ?? state.pending
  const discard = useAction({
    title: 'Discard the kernel settings',
    run: () =>
      withCurrent(
        () => getTagged('/hosts/{id}/kernel', { params: { id: host.id } }),
        ({ config }, ifMatch) =>
          api('PUT', '/hosts/{id}/kernel', { params: { id: host.id }, body: { config }, ifMatch }),
      ),
    refresh: [['hosts']],
  })
  const close = () => setDialog(undefined)
  return (
    <>
      {state.nextBoot && (
        <Notice
          tone="warn"
          title="New kernel settings wait for a reboot"
          actions={
            <>
              <Button size="sm" disabledReason={cannotReboot} onClick={() => setDialog('reboot')}>
                Reboot
              </Button>
              <Button size="sm" disabledReason={blocked} busy={discard.isPending} onClick={() => discard.mutate()}>
                Discard
              </Button>
            </>
          }
        >
          Confirm them within {CONFIRM_MINUTES} minutes after the boot, or the host reboots again. If it hangs, reset
          it.
        </Notice>
      )}
      {state.problems.map(problem => (
        <Notice key={problem} tone="warn" title={problem} />
      ))}
      <Card
        title="Kernel settings"
        padded={false}
        actions={
          <Button
            size="sm"
            disabledReason={host.state.live ? 'Install the host first' : blocked}
            onClick={() => setDialog('edit')}
          >
            Edit
          </Button>
        }
      >
        <SimpleTable
          label="Kernel settings"
          head={['Setting', 'Confirmed', ...(trial ? [state.nextBoot ? 'Next boot' : 'Pending'] : [])]}
          rows={ROWS.map(([key, label]) => ({
            key,
            cells: [label, list('confirmed', config[key]), ...(trial ? [list('trial', trial[key])] : [])],
          }))}
          empty=""
        />
      </Card>
      {dialog === 'edit' && <KernelDialog host={host} kernel={kernel} onClose={close} />}
      {dialog === 'reboot' && <HostPowerDialog host={host} action="reboot" onClose={close} />}
    </>
  )
}
