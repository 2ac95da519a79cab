import type { Vm } from '../../../../../mgmt/api-types.ts'
import { plural } from '../../../util/units.ts'
import { vmApi } from '../vm-api.ts'
import { ChooseFolder } from './FolderDialogs.tsx'
import { useFolderActions } from './useFolders.ts'

/** Asks for the new folder of VMs. */
export function MoveVms({ vms, onClose }: { vms: readonly Vm[]; onClose: () => void }) {
  const actions = useFolderActions()
  const [first] = vms
  const from = first?.config.folderId ?? null
  return (
    <ChooseFolder
      actions={actions}
      title={`Move ${vms.length === 1 && first ? first.name : plural(vms.length, 'VM')} to a folder`}
      from={vms.every(vm => (vm.config.folderId ?? null) === from) ? from : undefined}
      onClose={onClose}
      requests={folderId => vms.map(vm => vmApi.update(vm.id, { folderId }, '*'))}
      onChoose={folderId => actions.moveVms.mutate({ vms, folderId })}
    />
  )
}
