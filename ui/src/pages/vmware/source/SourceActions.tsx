import { useQuery } from '@tanstack/react-query'
import { ListChecks, Pencil, RotateCw, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { VmwareSource } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { confirmDeletion } from '../../../components/confirm-deletion.tsx'
import { useNavigateTo } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { paths } from '../../../util/paths.ts'
import { sourceKey } from '../vmware-queries.ts'
import { waveQueries } from '../waves/wave-queries.ts'
import { SourceDialog } from './SourceDialog.tsx'

export function SourceActions({
  source,
  onCheck,
}: {
  source: Tagged<VmwareSource>
  onCheck: (taskId: string) => void
}) {
  const { id, name } = source
  const params = { id }
  const [edited, setEdited] = useState<Tagged<VmwareSource>>()
  const denied = useDenied('settings:write')
  const go = useNavigateTo()
  const wave = useQuery(waveQueries.list()).data?.find(({ config }) => config.vmwareSourceId === id)
  const refresh = useAction({
    title: `Read the inventory of ${name}`,
    run: () => api('GET', '/vmware-sources/{id}/assessment', { params, query: { refresh: true } }),
    refresh: [sourceKey(id)],
  })
  const check = useAction({
    title: `Check ${name}`,
    run: () => api('POST', '/vmware-sources/{id}/actions/check', { params }),
    onSuccess: ({ taskId }) => onCheck(taskId),
  })
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/vmware-sources/{id}', { params, ifMatch: '*' }),
    done: `${name} deleted`,
    refresh: [['vmware-sources', 'list']],
    onSuccess: () => go(paths.vmware()),
  })
  const ask = async () => {
    const message = 'Its password and its mapping are deleted. Imported VMs stay, and nothing changes in VMware.'
    if (await confirmDeletion('vmware-sources', source, { message })) remove.mutate()
  }
  return (
    <>
      <Button icon={<RotateCw />} busy={refresh.isPending} onClick={() => refresh.mutate()}>
        Refresh
      </Button>
      <Button icon={<ListChecks />} busy={check.isPending} disabledReason={denied} onClick={() => check.mutate()}>
        Check source
      </Button>
      <Button icon={<Pencil />} disabledReason={denied} onClick={() => setEdited(source)}>
        Edit
      </Button>
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        disabledReason={denied ?? (wave && `Delete its wave ${wave.name} first`)}
        onClick={() => void ask()}
      >
        Delete
      </Button>
      {edited && <SourceDialog existing={edited} onClose={() => setEdited(undefined)} />}
    </>
  )
}
