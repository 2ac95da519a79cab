import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'

/** The code for adding this host to a cluster, or new hosts to this one. */
export function JoinCodeCard({ isAlone }: { isAlone: boolean }) {
  const denied = useDenied('settings:write')
  const show = useAction({ title: 'Show code', run: () => api('POST', '/cluster/code') })
  return (
    <Card title="Join code">
      <div className="flex flex-col items-start gap-3">
        <p className="text-pretty text-ink-2">
          A new host can join this one from its setup page: choose <em>Join a cluster instead</em>, and enter this code.
          {isAlone && (
            <>
              To add this host to an existing cluster, choose <em>Hosts</em>, <em>Add host</em> on a host of that
              cluster, and enter this host’s address and the code. Its virtual machines keep running.
            </>
          )}
        </p>
        {show.data ? (
          <>
            <CopyText text={show.data.code} label="Copy code" evident />
            {show.data.validUntil && (
              <p className="text-ink-2">Valid until {new Date(show.data.validUntil).toLocaleTimeString()}.</p>
            )}
          </>
        ) : (
          <Button disabledReason={denied} busy={show.isPending} onClick={() => show.mutate()}>
            Show code
          </Button>
        )}
      </div>
    </Card>
  )
}
