import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { AddHostDialog } from './AddHostDialog.tsx'
import { ClusterTabs } from './ClusterTabs.tsx'
import { FoundHosts } from './FoundHosts.tsx'
import { LevelNotice } from './LevelNotice.tsx'
import { ReadOnlyNotice } from './ReadOnlyNotice.tsx'
import { RenameDialog } from './RenameDialog.tsx'

/** The cluster: its members, the effect of a failure of one, and adding and removing hosts. */
export function ClusterPage() {
  usePage('Cluster')
  const query = useQuery(queries.cluster())
  const denied = useDenied('settings:write')
  const [open, setOpen] = useState<'add' | 'rename'>()
  const close = () => setOpen(undefined)
  return (
    <QueryState query={query} what="the cluster" page>
      {cluster => (
        <>
          <PageHeader
            title={cluster.id === null ? 'Cluster' : cluster.name}
            actions={
              <>
                {cluster.id !== null && (
                  <Button disabledReason={denied ?? cluster.readOnlyReason} onClick={() => setOpen('rename')}>
                    Rename
                  </Button>
                )}
                <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setOpen('add')}>
                  Add host
                </Button>
              </>
            }
          />
          <FoundHosts />
          <div className="flex flex-col gap-4 px-5 py-2 empty:hidden">
            {cluster.readOnlyReason !== null && <ReadOnlyNotice cluster={cluster} />}
            {cluster.notice !== null && <Notice tone="warn">{cluster.notice}</Notice>}
            <LevelNotice />
          </div>
          <ClusterTabs cluster={cluster} />
          {open === 'add' && <AddHostDialog onClose={close} />}
          {open === 'rename' && <RenameDialog cluster={cluster} onClose={close} />}
        </>
      )}
    </QueryState>
  )
}
