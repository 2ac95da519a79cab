import { useQuery } from '@tanstack/react-query'
import { HardDrive, Plus } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { CreateVolume } from './CreateVolume.tsx'
import { PoolUsage } from './PoolUsage.tsx'
import { VolumeTable } from './VolumeTable.tsx'

/** All volumes: the disks of VMs and unattached ones. */
export function VolumesPage() {
  usePage('Volumes')
  const query = useQuery(queries.volumes())
  const [name] = useSearchParam('name', '')
  const [isCreating, setCreating] = useState(false)
  const denied = useDenied('volumes:write')
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the volumes" page />
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create volume
    </Button>
  )
  return (
    <>
      <PageHeader title="Volumes" actions={create} />
      <PoolUsage />
      <VolumeTable
        key={name}
        volumes={query.data}
        initialFilter={name}
        empty={
          <EmptyState icon={<HardDrive />} title="No volumes yet" actions={create}>
            Each disk of a VM is a volume. Create it together with the VM, or here.
          </EmptyState>
        }
      />
      {isCreating && <CreateVolume onClose={() => setCreating(false)} />}
    </>
  )
}
