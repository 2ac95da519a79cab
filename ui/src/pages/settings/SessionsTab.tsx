import { useQuery } from '@tanstack/react-query'
import type { ActiveSession } from '../../../../mgmt/api-types.ts'
import { useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { sessions } from '../../api/user-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Badge } from '../../ui/Badge.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'

/** In this order, because each also claims to be some of the later ones. */
const BROWSERS = { Edg: 'Edge', Firefox: 'Firefox', Chrome: 'Chrome', Safari: 'Safari' }
const SYSTEMS = { Windows: 'Windows', Android: 'Android', 'like Mac OS': 'iOS', 'Mac OS': 'macOS', Linux: 'Linux' }

function clientName(userAgent: string): string {
  const [browser, system] = [BROWSERS, SYSTEMS].map(
    names => Object.entries(names).find(([mark]) => userAgent.includes(mark))?.[1],
  )
  return browser && system ? `${browser} on ${system}` : userAgent.slice(0, 40) || 'not reported'
}

function EndSession({ session: { id, hostId, username } }: { session: ActiveSession }) {
  const end = useAction({
    title: `End the session of ${username}`,
    run: () => api('DELETE', '/hosts/{id}/sessions/{sessionId}', { params: { id: hostId, sessionId: id } }),
    done: `The session of ${username} has ended`,
    refresh: [sessions().queryKey],
  })
  return (
    <Button busy={end.isPending} onClick={() => end.mutate()}>
      End session
    </Button>
  )
}

/** The sessions of all users, or only those of the user. */
export function SessionsTab({ isPersonal }: { isPersonal: boolean }) {
  const username = useSession()?.username
  // Logins send no events.
  const query = useQuery({ ...sessions(), staleTime: 0, refetchInterval: 15_000 })
  const hosts = useQuery(queries.hosts()).data ?? []
  return (
    <div className="max-w-260 px-5 py-4">
      <QueryState query={query} what="the sessions">
        {items => (
          <Card title="Sessions" padded={false}>
            <SimpleTable
              label="Sessions"
              head={['User', 'Address', 'Client', 'Host', 'Logged in', 'Last active', '']}
              empty="No sessions."
              rows={items
                .filter(session => !isPersonal || session.username === username)
                .toSorted((a, b) => b.createdAt.localeCompare(a.createdAt))
                .map(session => ({
                  key: session.id,
                  cells: [
                    session.username,
                    session.address ?? '–',
                    clientName(session.userAgent ?? ''),
                    hosts.find(({ id }) => id === session.hostId)?.name ?? '–',
                    <Ago key="created" at={session.createdAt} />,
                    <Ago key="seen" at={session.lastSeenAt} />,
                    <div key="actions" className="flex justify-end">
                      {session.current ? <Badge tone="ok">this session</Badge> : <EndSession session={session} />}
                    </div>,
                  ],
                }))}
            />
          </Card>
        )}
      </QueryState>
    </div>
  )
}
