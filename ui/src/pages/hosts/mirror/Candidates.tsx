import type { Host, HostMirror } from '../../../../../mgmt/api-types.ts'
import { confirmNameOf } from '../../../../../mgmt/src/host/mirror/mirror.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { formatBytes } from '../../../util/units.ts'
import { diskLabel } from './mirror-labels.ts'

type Candidate = HostMirror['candidates'][number]

/** Content of a disk that would be erased, or why it cannot be used. */
function remarks({ holds, removable, problem }: Candidate): string {
  if (problem !== null) return problem
  return [holds === null ? 'Empty' : `Holds ${holds}`, removable && 'removable'].filter(Boolean).join(', ')
}

const question = (disk: Candidate) => {
  const name = confirmNameOf(disk)
  const holds = disk.holds === null ? '' : `: ${disk.holds}`
  return {
    title: `Erase ${disk.disk} and add it to the mirror?`,
    message: `EVERYTHING on ${diskLabel(disk)} will be erased${holds}. The mirror is then rebuilt; you can keep using the host.`,
    action: 'Erase and replace',
    typeName: name,
  }
}

/** Possible replacements for the missing disk. */
export function Candidates({ host, mirror }: { host: Host; mirror: HostMirror }) {
  const denied = useDenied('settings:write')
  const replace = useAction({
    title: 'Replace a mirror disk',
    run: (disk: Candidate) =>
      api('POST', '/hosts/{id}/mirror/actions/replace', {
        params: { id: host.id },
        body: { disk: disk.disk, confirmName: confirmNameOf(disk) },
      }),
    refresh: [['hosts', 'one', host.id, 'mirror'], ['tasks']],
  })
  const askToConfirm = async (disk: Candidate) => {
    if (await confirm(question(disk))) replace.mutate(disk)
  }
  const busy = mirror.taskId === null ? null : 'A disk is being prepared'
  return (
    <SimpleTable
      label="Replacement disks"
      head={['Disk', 'Model', 'Serial number', 'Size', 'Details', '']}
      rows={mirror.candidates.map(disk => ({
        key: disk.disk,
        cells: [
          <span key="d" className="font-mono text-xs">
            {disk.disk}
          </span>,
          disk.model || '–',
          <span key="s" className="font-mono text-xs">
            {disk.serial || '–'}
          </span>,
          formatBytes(disk.sizeBytes),
          remarks(disk),
          <Button
            key="r"
            aria-label={`Replace with ${disk.disk}…`}
            busy={replace.isPending && replace.variables.disk === disk.disk}
            disabledReason={denied ?? disk.problem ?? busy}
            onClick={() => void askToConfirm(disk)}
          >
            Replace…
          </Button>,
        ],
      }))}
      empty="No other disk found. Insert one; it appears here within a few seconds."
    />
  )
}
