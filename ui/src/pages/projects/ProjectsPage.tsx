import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { Project } from '../../../../mgmt/api-types.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { ProjectDialog } from './ProjectDialog.tsx'

const COLUMNS: readonly Column<Project>[] = [
  {
    id: 'name',
    header: 'Name',
    width: '14rem',
    value: ({ name }) => name,
    cell: ({ id, name }) => <TextLink href={paths.project(id)}>{name}</TextLink>,
  },
  { id: 'description', header: 'Description', value: ({ config }) => config.description },
]

export function ProjectsPage() {
  usePage('Projects')
  const query = useQuery(accessQueries.projects())
  const denied = useDenied('settings:write')
  const [isCreating, setCreating] = useState(false)
  const go = useNavigateTo()
  return (
    <>
      <PageHeader
        title="Projects"
        description="A project keeps the VMs, storage and networks of a team or customer apart from all others."
        actions={
          <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
            Create project
          </Button>
        }
      />
      <QueryState query={query} what="the projects">
        {projects => (
          <DataTable<Project>
            label="Projects"
            columns={COLUMNS}
            rows={projects}
            getRowId={({ id }) => id}
            rowLabel={({ name }) => name}
            onOpen={({ id }) => go(paths.project(id))}
            initialSort={{ id: 'name', desc: false }}
            empty={null}
          />
        )}
      </QueryState>
      {isCreating && <ProjectDialog onClose={() => setCreating(false)} />}
    </>
  )
}
