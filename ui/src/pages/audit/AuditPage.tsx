import { useQuery } from '@tanstack/react-query'
import { Download, ShieldCheck } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { api, apiUrl } from '../../api/client.ts'
import { auditRetention } from '../../api/timeline-queries.ts'
import { usePage } from '../../components/page.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Menu, MenuItem } from '../../ui/Menu.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { TimelineView } from '../timeline/TimelineView.tsx'
import { useFilter } from '../timeline/useFilter.ts'
import { RetentionDialog } from './RetentionDialog.tsx'
import { Verification } from './Verification.tsx'

const FORMATS = [
  ['csv', 'CSV, for spreadsheets'],
  ['jsonl', 'JSON Lines, with hashes'],
] as const

/** Downloads the records that match the filters. */
function ExportMenu() {
  const { kind: _, ...filter } = useFilter()
  return (
    <Menu trigger={<Button icon={<Download />}>Export</Button>}>
      {FORMATS.map(([format, label]) => (
        <MenuItem key={format} render={<a download href={apiUrl('/audit/export', { query: { ...filter, format } })} />}>
          {label}
        </MenuItem>
      ))}
    </Menu>
  )
}

function AuditLog() {
  const retention = useQuery(auditRetention()).data
  const [isEditing, setEditing] = useState(false)
  const verify = useAction({ title: 'Verify the audit log', run: () => api('POST', '/audit/actions/verify') })
  const kept = retention === undefined ? '' : ` They are kept for ${retention.days} days.`
  return (
    <>
      <PageHeader
        title="Audit"
        description={`Logins and changes on all hosts, including refused ones.${kept}`}
        actions={
          <>
            <Button onClick={() => setEditing(true)}>Retention</Button>
            <ExportMenu />
            <Button icon={<ShieldCheck />} busy={verify.isPending} onClick={() => verify.mutate()}>
              Verify
            </Button>
          </>
        }
      />
      {verify.data && <Verification taskId={verify.data.taskId} />}
      <TimelineView label="Audit records" fixed={{ kind: 'audit' }} />
      {isEditing && retention && <RetentionDialog retention={retention} onClose={() => setEditing(false)} />}
    </>
  )
}

export function AuditPage() {
  usePage('Audit')
  const denied = useDenied('audit:read')
  if (denied === null) return <AuditLog />
  return (
    <EmptyState heading="h1" title="Could not load the audit log">
      {denied}
    </EmptyState>
  )
}
