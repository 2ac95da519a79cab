import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { useState } from 'react'
import type { VmwareSource } from '../../../../mgmt/api-types.ts'
import type { Assumptions } from '../../../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { AssessedVms } from './assessment/AssessedVms.tsx'
import { Assessment } from './assessment/Assessment.tsx'
import { MappingTab } from './mapping/MappingTab.tsx'
import { Reading } from './Reading.tsx'
import { ConnectionTab } from './source/ConnectionTab.tsx'
import { SourceActions } from './source/SourceActions.tsx'
import { vmwareQueries } from './vmware-queries.ts'
import { CreateWave } from './waves/CreateWave.tsx'
import { WavesTab } from './waves/WavesTab.tsx'

type AssessmentProps = { source: VmwareSource; assumptions: Assumptions; onAssume: (next: Assumptions) => void }

function AssessmentTab({ source, ...assumed }: AssessmentProps) {
  const query = useQuery({
    ...vmwareQueries.assessment(source.id, assumed.assumptions),
    placeholderData: keepPreviousData,
  })
  const vms = useQuery(vmwareQueries.vms(source.id)).data
  return (
    <QueryState query={query} what="the inventory" loading={<Reading what="the inventory" />}>
      {summary => <Assessment name={source.name} summary={summary} vms={vms} {...assumed} />}
    </QueryState>
  )
}

function VmsTab({ sourceId }: { sourceId: string }) {
  const query = useQuery(vmwareQueries.vms(sourceId))
  const [vmIds, setVmIds] = useState<string[]>()
  const bulkActions = (selected: readonly { ref: string }[]) => (
    <Button size="sm" onClick={() => setVmIds(selected.map(({ ref }) => ref))}>
      Create wave
    </Button>
  )
  return (
    <QueryState query={query} what="the inventory" loading={<Reading what="the inventory" />}>
      {vms => (
        <>
          <AssessedVms vms={vms} bulkActions={bulkActions} />
          {vmIds && <CreateWave sourceId={sourceId} vmIds={vmIds} onClose={() => setVmIds(undefined)} />}
        </>
      )}
    </QueryState>
  )
}

function SourceView({ source }: { source: Tagged<VmwareSource> }) {
  const [tab, setTab] = useSearchParam('tab', 'assessment')
  const [assumptions, setAssumptions] = useState<Assumptions>({})
  const [checkTaskId, setCheckTaskId] = useState<string>()
  const showCheck = (taskId: string) => {
    setCheckTaskId(taskId)
    setTab('connection')
  }
  const assessment = <AssessmentTab source={source} assumptions={assumptions} onAssume={setAssumptions} />
  const tabs = [
    { id: 'assessment', label: 'Assessment', content: assessment },
    { id: 'vms', label: 'Virtual machines', content: <VmsTab sourceId={source.id} /> },
    { id: 'mapping', label: 'Mapping', content: <MappingTab sourceId={source.id} /> },
    { id: 'waves', label: 'Waves', content: <WavesTab sourceId={source.id} /> },
    { id: 'connection', label: 'Connection', content: <ConnectionTab source={source} taskId={checkTaskId} /> },
  ]
  return (
    <>
      <PageHeader title={source.name} actions={<SourceActions source={source} onCheck={showCheck} />} />
      <Tabs label="Source" tabs={tabs} value={tab} onChange={setTab} />
    </>
  )
}

/** A vCenter or ESXi host, with the steps of leaving it in their order. */
export function SourcePage() {
  const { id } = useParams({ strict: false })
  const query = useQuery(vmwareQueries.source(id ?? ''))
  usePage(query.data?.name ?? 'Source', [{ label: 'Import from VMware', href: paths.vmware() }])
  return (
    <QueryState query={query} what="the source" page back={{ label: 'All sources', href: paths.vmware() }}>
      {source => <SourceView key={source.id} source={source} />}
    </QueryState>
  )
}
