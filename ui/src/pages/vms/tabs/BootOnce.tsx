import type { Vm, VmBootOnce } from '../../../../../mgmt/api-types.ts'
import { BOOT_MENU_SECONDS, BOOT_SOURCES, whyNoBootFrom } from '../../../../../mgmt/src/vms/power/boot-once.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { isOn } from '../vm-state.ts'

type Source = VmBootOnce['from']

const BUTTONS: readonly [Source, string][] = [
  ['cdrom', 'CD/DVD'],
  ['network', 'Network'],
  ['menu', 'Boot menu'],
]

/** Starts or resets a VM from another device, without changing its boot order. */
export function BootOnce({ vm }: { vm: Vm }) {
  const { id, name, config } = vm
  const reason = useDenied('vms:power') ?? whyNot(isOn(vm) ? 'reset' : 'start', vm)
  const titleOf = (from: Source) => `Boot ${name} from ${BOOT_SOURCES[from]}`
  const boot = useAction({
    title: titleOf,
    run: (from: Source) => api('POST', '/vms/{id}/actions/boot-once', { params: { id }, body: { from } }),
    done: (_, from) =>
      from === 'menu'
        ? `Press Esc within ${BOOT_MENU_SECONDS} seconds of the start`
        : `Booting from ${BOOT_SOURCES[from]}`,
    refresh: [['vms'], ['tasks']],
  })
  const ask = async (from: Source) => {
    const message = 'Resets the VM immediately. The guest is not notified; unsaved data is lost.'
    if (!isOn(vm) || (await confirm({ title: `${titleOf(from)}?`, message, action: 'Reset' }))) boot.mutate(from)
  }
  return (
    <fieldset className="grid grid-cols-3 gap-1.5">
      <legend className="mb-1.5 text-sm font-medium">Boot once from</legend>
      {BUTTONS.map(([from, label]) => (
        <Button
          key={from}
          busy={boot.isPending && boot.variables === from}
          disabledReason={reason ?? whyNoBootFrom(from, { hasMedium: config.cdromImageId !== null, nics: config.nics })}
          onClick={() => void ask(from)}
        >
          {label}
        </Button>
      ))}
    </fieldset>
  )
}
