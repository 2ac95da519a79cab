import { useQuery } from '@tanstack/react-query'
import { RotateCw } from 'lucide-react'
import { useState } from 'react'
import type { Host, Installation } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { InstallForm } from './InstallForm.tsx'
import { InstallDone, InstallFailed } from './InstallOutcome.tsx'
import { InstallProgress } from './InstallProgress.tsx'
import { emptyDraft, withoutDisk } from './install-draft.ts'

function Content({ installation, host }: { installation: Installation; host: Host }) {
  const { status } = installation
  /** The failure that the user has dismissed. */
  const [read, setRead] = useState<string | null>(null)
  /** Kept after a failed installation. */
  const [draft, setDraft] = useState(emptyDraft)
  if (status.phase === 'running') {
    // The next failure may have the same text.
    if (read !== null) setRead(null)
    return <InstallProgress status={status} />
  }
  if (status.phase === 'succeeded') return <InstallDone status={status} host={host} />
  if (status.phase === 'elsewhere') {
    return <Notice tone="info" title="An installation is running on the console of this machine" />
  }
  if (status.phase === 'failed' && read !== status.message) {
    const again = () => {
      setRead(status.message)
      setDraft(withoutDisk)
    }
    return <InstallFailed message={status.message} onAgain={again} />
  }
  return <InstallForm installation={installation} host={host} draft={draft} onChange={setDraft} />
}

/** Installs a live system on a disk, with the same questions as on the console. */
export function InstallPage() {
  usePage('Install to disk')
  const query = useQuery(queries.installation())
  const hosts = useQuery(queries.hosts())
  const host = hosts.data?.find(({ id }) => id === query.data?.hostId)
  const isForm = query.data?.live === true && !['running', 'succeeded'].includes(query.data.status.phase)
  return (
    <>
      <PageHeader
        title="Install to disk"
        description="Installs this system on a disk of this machine. Nothing is written until you confirm the plan."
        actions={
          isForm && (
            <Button icon={<RotateCw />} busy={query.isFetching} onClick={() => void query.refetch()}>
              Rescan disks
            </Button>
          )
        }
      />
      <div className="border-t p-5">
        <QueryState query={query} what="the disks of this machine">
          {installation =>
            installation.live ? (
              host && <Content installation={installation} host={host} />
            ) : (
              <EmptyState title="This system is installed">
                To reinstall or repair it, boot the machine from the ISO or over the network.
              </EmptyState>
            )
          }
        </QueryState>
      </div>
    </>
  )
}
