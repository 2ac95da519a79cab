import { useState } from 'react'
import { useDenied } from '../../../api/can.ts'
import { usePage } from '../../../components/page.ts'
import { Form } from '../../../forms/Form.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { PageHeader } from '../../../ui/PageHeader.tsx'
import { paths } from '../../../util/paths.ts'
import { UploadButton } from '../../images/uploads/UploadButton.tsx'
import { AdvancedSection } from './AdvancedSection.tsx'
import { BootSection } from './BootSection.tsx'
import { CloudInitSection } from './CloudInitSection.tsx'
import { CreateProgress } from './CreateProgress.tsx'
import { DiskSection } from './DiskSection.tsx'
import { FromTemplate } from './FromTemplate.tsx'
import { GeneralSection } from './GeneralSection.tsx'
import { NetworkSection } from './NetworkSection.tsx'
import { SizeSection } from './SizeSection.tsx'
import { Summary } from './Summary.tsx'
import { useVmCreate } from './useVmCreate.ts'
import { WindowsSection } from './WindowsSection.tsx'

type Created = { taskId: string; vmId: string | undefined; start: boolean }

/** A new VM on one page: every field has a usable default, so that most users change two or three. */
export function VmCreatePage() {
  usePage('Create', [{ label: 'Virtual machines', href: paths.vms() }])
  const [created, setCreated] = useState<Created | null>(null)
  const form = useVmCreate(setCreated)
  const denied = useDenied('vms:write')
  if (denied) return <EmptyState title="You cannot create virtual machines">{denied}</EmptyState>
  if (created)
    return (
      <CreateProgress
        {...created}
        name={form.draft.name}
        downloads={form.cloudImage !== undefined}
        onBack={() => setCreated(null)}
      />
    )

  return (
    <>
      <PageHeader
        title="Create virtual machine"
        actions={
          <>
            <FromTemplate />
            <UploadButton label="Upload image" />
          </>
        }
      />
      <Form
        submit={{ isPending: form.busy, error: form.refusal }}
        noValidate
        onSubmit={() => form.submit(true)}
        className="grid items-start gap-5 border-t px-5 py-3 lg:grid-cols-[minmax(0,44rem)_16rem] xl:grid-cols-[minmax(0,44rem)_20rem]"
      >
        <div className="flex min-w-0 flex-col gap-2.5">
          <GeneralSection form={form} />
          <BootSection form={form} />
          <SizeSection form={form} />
          <DiskSection form={form} />
          <NetworkSection form={form} />
          <CloudInitSection form={form} />
          <WindowsSection form={form} />
          <AdvancedSection form={form} />
        </div>
        <Summary form={form} onCreateOnly={() => form.submit(false)} />
      </Form>
    </>
  )
}
