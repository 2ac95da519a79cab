import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { useEffect } from 'react'
import { ActionProvider } from '../../actions/ActionProvider.tsx'
import { followEvents } from '../../api/events.ts'
import { queries } from '../../api/queries.ts'
import { queryClient } from '../../api/query-client.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { showToast } from '../../stores/toast.ts'
import { ConsoleTab } from './tabs/ConsoleTab.tsx'

/** The screen of a VM in a window of its own, without the navigation. */
export function ConsoleWindow() {
  const { id } = useParams({ strict: false }) as { id: string }
  const query = useQuery(queries.vm(id))
  usePage(query.data === undefined ? 'Console' : `${query.data.name}: console`)
  // It becomes a start button when the VM is switched off, and a screen again.
  useEffect(
    () =>
      followEvents(queryClient, ({ status, targets, title, error }) => {
        if (status === 'failed' && targets.some(target => target.id === id))
          showToast({ tone: 'bad', title: `${title}: failed`, message: error?.message })
      }),
    [id],
  )
  return (
    <main className="flex h-full min-h-0 flex-col bg-panel">
      <QueryState query={query} what="the virtual machine" page>
        {vm => (
          <ActionProvider>
            <ConsoleTab vm={vm} inOwnWindow />
          </ActionProvider>
        )}
      </QueryState>
    </main>
  )
}
