import { useMemo } from 'react'
import { whyNot } from '../../../../mgmt/src/vms/vm.rules.ts'
import type { VmAction } from '../../../../mgmt/src/vms/vm.schema.ts'
import { useDenied } from '../../api/can.ts'
import type { Vm } from '../../api/types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { POWER_ACTIONS } from './vm-actions.tsx'
import { vmApi } from './vm-api.ts'

const DONE: Record<VmAction, string> = {
  start: 'Starting',
  resume: 'Resuming',
  shutdown: 'Shutting down',
  reboot: 'Rebooting',
  pause: 'Pausing',
  reset: 'Resetting',
  stop: 'Stopping',
}

type Wanted = { vm: Vm; action: VmAction }

/**
 * Power actions: whether each is possible, and starting it (after a confirmation where data may be lost). The frame
 * reports a failed task on any page.
 */
export function usePower() {
  const denied = useDenied('vms:power')
  const { isPending, variables, mutate } = useAction({
    title: ({ vm, action }: Wanted) => `${POWER_ACTIONS[action].label} ${vm.name}`,
    run: ({ vm, action }: Wanted) => vmApi.act(vm.id, action),
    done: (_result, { vm, action }) => `${DONE[action]} ${vm.name}`,
    refresh: [['vms'], ['tasks']],
  })
  return useMemo(() => {
    const run = async (vm: Vm, action: VmAction) => {
      const question = POWER_ACTIONS[action].question?.(vm.name)
      const { label } = POWER_ACTIONS[action]
      if (question && !(await confirm({ ...question, action: label }))) return
      mutate({ vm, action })
    }
    return {
      busy: isPending ? variables : null,
      reason: (vm: Vm, action: VmAction) => denied ?? whyNot(action, vm) ?? null,
      run: (vm: Vm, action: VmAction) => void run(vm, action),
    }
  }, [denied, isPending, variables, mutate])
}

/** The same for one VM. */
export function useVmPower(vm: Vm) {
  const power = usePower()
  return {
    busy: power.busy?.action ?? null,
    reason: (action: VmAction) => power.reason(vm, action),
    run: (action: VmAction) => power.run(vm, action),
  }
}
