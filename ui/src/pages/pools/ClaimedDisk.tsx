import type { HostDisk } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { formatBytes } from '../../util/units.ts'
import { poolApi } from './pool-api.ts'

/** A shared disk that contains another host's pool, with a button to release it. */
export function ClaimedDisk({ hostId, disk }: { hostId: string; disk: HostDisk }) {
  const { id, model, path, sizeBytes, poolOwner } = disk
  const denied = useDenied('storage:write')
  const release = useAction({
    title: `Release ${path}`,
    run: () => poolApi.releaseDisk(hostId, id),
    refresh: [['hosts'], ['tasks']],
  })
  if (poolOwner === undefined) return null
  const ask = async () => {
    const host = poolOwner.hostName === null ? 'another host' : `the host "${poolOwner.hostName}"`
    const yes = await confirm({
      title: `Release ${path}?`,
      message: `Its pool was last used by ${host}. Make sure that host is powered off or disconnected from the disk: if two hosts mount the same file system, all volumes in it are destroyed.`,
      action: 'Release',
      typeName: id,
    })
    if (yes) release.mutate()
  }
  return (
    <Notice
      tone="warn"
      title={`${model || 'Disk'}, ${formatBytes(sizeBytes)}: ${path}`}
      actions={
        !poolOwner.isRunning && (
          <Button size="sm" busy={release.isPending} disabledReason={denied} onClick={() => void ask()}>
            Release…
          </Button>
        )
      }
    >
      {poolOwner.problem}
    </Notice>
  )
}
