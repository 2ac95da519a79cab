import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Project } from '../../../../mgmt/api-types.ts'
import { DEFAULT_PROJECT_ID } from '../../../../mgmt/src/core/api/project-id.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { api } from '../../api/client.ts'
import { confirmDeletion } from '../../components/confirm-deletion.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { NOT_LOADED } from '../../util/name-in.ts'
import { paths } from '../../util/paths.ts'
import { ScopePermissions } from '../permissions/ScopePermissions.tsx'
import { ProjectQuota } from '../usage/ProjectQuota.tsx'
import { ProjectUsage } from '../usage/ProjectUsage.tsx'
import { limitsText } from '../vms/hardware/LimitDisk.tsx'
import { ProjectDialog } from './ProjectDialog.tsx'
import { useShareable } from './useShareable.ts'

function Summary({ project: { id, config } }: { project: Project }) {
  const shared = useShareable().map(({ field, label, items }) => {
    const names = items?.flatMap(item => (config[field].includes(item.value) ? item.label : [])) ?? [NOT_LOADED]
    return { label, value: id === DEFAULT_PROJECT_ID && field === 'poolIds' ? 'All' : names.join(', ') || 'None' }
  })
  const subnets = config.reachableSubnets ? config.reachableSubnets.join(', ') || 'None' : 'Not set'
  const reach = id === DEFAULT_PROJECT_ID ? [] : [{ label: 'Reachable subnets', value: subnets }]
  const limits = [
    { label: 'Limits for each disk', value: limitsText(config.diskLimits) || 'None' },
    { label: 'Members can raise limits', value: config.membersRaiseLimits ? 'Yes' : 'No' },
  ]
  return (
    <div className="flex flex-col gap-4 p-5">
      <Card title="Properties">
        <PropertiesTable
          items={[{ label: 'Address range', value: config.addressRange ?? 'None' }, ...reach, ...shared, ...limits]}
        />
      </Card>
    </div>
  )
}

function ProjectView({ project }: { project: Tagged<Project> }) {
  const { id, name, config } = project
  const [tab, setTab] = useSearchParam('tab', 'summary')
  const [edited, setEdited] = useState<Tagged<Project>>()
  const go = useNavigateTo()
  const denied = useDenied('settings:write') ?? (id === DEFAULT_PROJECT_ID ? 'The default project is built in' : null)
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/projects/{id}', { params: { id }, ifMatch: '*' }),
    refresh: [['projects', 'list']],
    onSuccess: () => go(paths.projects()),
  })
  const askToRemove = async () => {
    const message = 'It has no resources and no grants. Its backups are kept.'
    if (await confirmDeletion('projects', project, { message })) remove.mutate()
  }
  // A grant on a folder or a VM shows its project, but not what that uses.
  const seesAll = useMayEverywhere('projects:read')
  const own = useQuery({ ...accessQueries.own(id), enabled: !seesAll }).data
  const tabs = [
    { id: 'summary', label: 'Summary', content: <Summary project={project} /> },
    ...(seesAll || own?.permissions.includes('projects:read')
      ? [
          { id: 'quota', label: 'Quota', content: <ProjectQuota projectId={id} /> },
          { id: 'usage', label: 'Usage', content: <ProjectUsage projectId={id} /> },
        ]
      : []),
    ...(useMayEverywhere('settings:read')
      ? [{ id: 'permissions', label: 'Permissions', content: <ScopePermissions scope={{ projectId: id }} /> }]
      : []),
  ]
  const actions = (
    <>
      <Button icon={<Pencil />} disabledReason={denied} onClick={() => setEdited(project)}>
        Edit
      </Button>
      <Button icon={<Trash2 />} disabledReason={denied} onClick={() => void askToRemove()}>
        Delete
      </Button>
    </>
  )
  return (
    <>
      <PageHeader title={name} description={config.description} actions={actions} />
      <Tabs
        label={`About ${name}`}
        tabs={tabs}
        value={tabs.some(each => each.id === tab) ? tab : 'summary'}
        onChange={setTab}
      />
      {edited && <ProjectDialog project={edited} onClose={() => setEdited(undefined)} />}
    </>
  )
}

export function ProjectPage() {
  const { id = '' } = useParams({ strict: false })
  const query = useQuery(accessQueries.project(id))
  const back = { label: 'Projects', href: paths.projects() }
  usePage(query.data?.name ?? 'Project', [back])
  return (
    <QueryState query={query} what="the project" page back={back}>
      {project => <ProjectView project={project} />}
    </QueryState>
  )
}
