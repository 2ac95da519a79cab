import { useQueryClient } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { reasonAgainst } from '../../../actions/action.ts'
import { type Point, useActions } from '../../../actions/useActions.ts'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { queries } from '../../../api/queries.ts'
import { reportFailure } from '../../../components/useAction.ts'
import { showToast } from '../../../stores/toast.ts'

/** The actions of a VM by its id. They need the whole VM, of which the map has only a summary. */
export function useVmActions() {
  const client = useQueryClient()
  const { inventory, perform, openMenu } = useActions()
  const withVm = (id: string, act: (vm: Vm) => void) =>
    void client
      .fetchQuery({ ...queries.vm(id), staleTime: 0, retry: false })
      .then(act, error => reportFailure('Load the VM', error))
  return {
    openMenu: (id: string, at: Point) => withVm(id, vm => openMenu(VM_ACTIONS, [vm], at)),
    migrate: (id: string, targetId?: string) =>
      withVm(id, vm => {
        const message = reasonAgainst(VM.migrate, vm, inventory)
        if (message === null) perform(VM_ACTIONS, VM.migrate, [vm], { targetId })
        else showToast({ tone: 'bad', title: `${vm.name} cannot be migrated`, message })
      }),
  }
}
