import { useQuery } from '@tanstack/react-query'
import { useCallback, useState } from 'react'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { clusterKeys } from '../../../api/secret-queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { TaskProgress } from '../../../components/TaskProgress.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { paths } from '../../../util/paths.ts'

const QUESTION = {
  title: 'Rotate the keys?',
  message:
    'VMs keep running. In a cluster, changes may be delayed, and consoles and migrations between hosts are interrupted. Disconnect a stolen or compromised host first.',
  action: 'Rotate',
  danger: false,
}

export function KeysCard() {
  const denied = useDenied('settings:write')
  const query = useQuery({ ...clusterKeys(), staleTime: 0, refetchInterval: 10_000 })
  const { refetch } = query
  const refresh = useCallback(() => void refetch(), [refetch])
  const [startedId, setStartedId] = useState<string>()
  const rotate = useAction({
    title: 'Rotate keys',
    run: () => api('POST', '/cluster/actions/rotate-keys'),
    refresh: [clusterKeys().queryKey],
    onSuccess: ({ taskId }) => setStartedId(taskId),
  })
  const ask = async () => {
    if (await confirm(QUESTION)) rotate.mutate()
  }
  const shownId = query.data?.taskId ?? startedId
  return (
    <QueryState query={query} what="the keys">
      {({ rotatedAt, incomplete, taskId, removedHosts, obstacles }) => (
        <Card
          title="Keys"
          actions={
            <Button
              busy={rotate.isPending}
              disabledReason={denied ?? (taskId ? 'A rotation is in progress' : (obstacles[0] ?? null))}
              onClick={() => void ask()}
            >
              Rotate keys
            </Button>
          }
        >
          <div className="flex flex-col gap-3">
            <p>
              These keys encrypt the secrets and authenticate the hosts of a cluster. The forced removal of a host
              rotates them. The secrets themselves stay the same: see{' '}
              <TextLink className="underline" href={paths.help('secrets', 'what-rotation-does-not-cover')}>
                what rotation does not cover
              </TextLink>
              .
            </p>
            <p>Last rotated: {rotatedAt ? <Ago at={rotatedAt} /> : 'never'}</p>
            {shownId && <TaskProgress taskId={shownId} label="Key rotation" onDone={refresh} />}
            {incomplete && !taskId && (
              <Notice tone="warn" title="The last rotation is incomplete">
                Removed hosts may not be locked out, and no host can join. Rotate the keys again.
              </Notice>
            )}
            {removedHosts.length > 0 && !taskId && (
              <Notice tone="warn" title={`Not locked out yet: ${removedHosts.join(', ')}`}>
                The keys are rotated automatically as soon as that is possible.
              </Notice>
            )}
            {obstacles.length > 0 && !taskId && (
              <Notice tone="warn" title="The keys cannot be rotated now">
                {obstacles.join(' ')}
              </Notice>
            )}
          </div>
        </Card>
      )}
    </QueryState>
  )
}
