import { useQuery } from '@tanstack/react-query'
import { FileSpreadsheet } from 'lucide-react'
import { useMemo, useRef, useState } from 'react'
import type { VmwareCapacity } from '../../../../mgmt/api-types.ts'
import type { Assumptions } from '../../../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import { type Estate, summarise } from '../../../../mgmt/src/vmware/assessment/summary.rules.ts'
import { TextLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { useUnsaved } from '../../stores/unsaved.ts'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { AssessedVms } from './assessment/AssessedVms.tsx'
import { Assessment } from './assessment/Assessment.tsx'
import { Reading } from './Reading.tsx'
import { vmwareQueries } from './vmware-queries.ts'

function assessInWorker(files: File[]): Promise<Estate> {
  const worker = new Worker(new URL('./rvtools.worker.ts', import.meta.url), { type: 'module' })
  return new Promise<Estate>((resolve, reject) => {
    worker.onmessage = ({ data }: MessageEvent<Estate | Error>) =>
      data instanceof Error ? reject(data) : resolve(data)
    worker.onerror = () => reject(new Error('The browser could not read it. Reload the page, and try again.'))
    worker.postMessage(files)
  }).finally(() => worker.terminate())
}

const LOSE_RESULT = {
  title: 'Leave this assessment?',
  message: 'It is not stored, and neither is the hardware that you have planned. Download or print it to keep it.',
  action: 'Leave',
  spansTabs: true,
}

function Result({ name, estate, capacity }: { name: string; estate: Estate; capacity: VmwareCapacity }) {
  useUnsaved(true, LOSE_RESULT)
  const [tab, setTab] = useSearchParam('tab', 'assessment')
  const [assumptions, setAssumptions] = useState<Assumptions>({})
  const summary = useMemo(() => summarise(estate, capacity, assumptions), [estate, capacity, assumptions])
  const assessment = (
    <Assessment name={name} summary={summary} vms={estate.vms} assumptions={assumptions} onAssume={setAssumptions} />
  )
  const tabs = [
    { id: 'assessment', label: 'Assessment', content: assessment },
    { id: 'vms', label: 'Virtual machines', content: <AssessedVms vms={estate.vms} /> },
  ]
  return <Tabs label="RVTools export" tabs={tabs} value={tab} onChange={setTab} />
}

export function RvtoolsPage() {
  usePage('RVTools export', [{ label: 'Import from VMware', href: paths.vmware() }])
  const capacity = useQuery(vmwareQueries.capacity())
  const input = useRef<HTMLInputElement>(null)
  const assess = useAction({ title: 'Assess the export', run: assessInWorker, quiet: true })
  const { data: estate, variables: [file, ...others] = [] } = assess
  const name = file && others.length === 0 ? file.name.replace(/\.\w+$/, '') : 'RVTools export'
  const choose = (
    <Button variant={estate ? 'default' : 'primary'} icon={<FileSpreadsheet />} onClick={() => input.current?.click()}>
      Choose files
    </Button>
  )
  const nextStep = (
    <>
      To map networks and datastores and to plan waves,{' '}
      <TextLink href={paths.vmware()}>connect to vCenter or ESXi</TextLink>. An export can only be assessed.
    </>
  )
  return (
    <>
      <PageHeader
        title={estate ? name : 'RVTools export'}
        description={estate && nextStep}
        actions={estate && choose}
      />
      <input
        ref={input}
        type="file"
        multiple
        hidden
        accept=".xlsx,.xlsm,.xls,.csv,.tsv,.txt,.zip"
        onChange={({ target }) => {
          if (target.files?.length) assess.mutate([...target.files])
          // The same file can be chosen again after it was corrected.
          target.value = ''
        }}
      />
      {assess.error && (
        <div className="px-5">
          <Notice tone="bad" title="The export could not be read">
            {assess.error.message}
          </Notice>
        </div>
      )}
      {assess.isPending && <Reading what="the export" />}
      {(assess.isIdle || assess.isError) && (
        <EmptyState icon={<FileSpreadsheet />} title="Assess your VMs without a connection" actions={choose}>
          Choose the workbook that RVTools exports, or all of its CSV files. They are read in this browser, and are not
          uploaded.
        </EmptyState>
      )}
      {estate && (
        <QueryState query={capacity} what="the capacity">
          {free => <Result name={name} estate={estate} capacity={free} />}
        </QueryState>
      )}
    </>
  )
}
