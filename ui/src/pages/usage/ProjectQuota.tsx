import { useQuery } from '@tanstack/react-query'
import { Pencil } from 'lucide-react'
import { useState } from 'react'
import type { ProjectQuota as Quota } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { readTagged } from '../../api/query.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { AmountFields, amountsOf, amountTexts, whyNotAmounts } from '../../forms/amounts.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { formatMiB } from '../../util/units.ts'

const COUNT = { empty: 'No limit', isWhole: true, show: (count: number) => count.toLocaleString('en-US') }
const FIELDS = {
  vms: { ...COUNT, label: 'VMs' },
  cpus: { ...COUNT, label: 'CPUs' },
  memoryMiB: { ...COUNT, label: 'Memory', suffix: 'GiB', scale: 1024, isWhole: false, show: formatMiB },
  storageGiB: { ...COUNT, label: 'Storage', suffix: 'GiB', show: (gib: number) => formatMiB(gib * 1024) },
  snapshots: { ...COUNT, label: 'Snapshots' },
  addresses: { ...COUNT, label: 'Floating IP addresses' },
}
type Item = keyof typeof FIELDS
/** What is used changes without an event of the project. */
const POLL_MS = 15_000

function QuotaDialog({ id, quota, onClose }: { id: string; quota: Tagged<Quota>; onClose: () => void }) {
  const form = useForm({
    resource: quota,
    read: () => getTagged('/projects/{id}/quota', { params: { id } }),
    toDraft: ({ config }) => amountTexts(FIELDS, config),
    save: (draft, { ifMatch }) =>
      api('PUT', '/projects/{id}/quota', { params: { id }, body: amountsOf(FIELDS, draft), ifMatch }),
    done: 'Quota saved',
    refresh: [['projects', 'one', id]],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title="Edit quota"
      description="A limit below the current use prevents growth. Nothing is stopped or deleted."
      action="Save"
      reason={whyNotAmounts(FIELDS, form.draft)}
      submit={form}
      onClose={onClose}
    >
      <AmountFields fields={FIELDS} value={form.draft} onChange={form.change} />
    </FormDialog>
  )
}

function Use({ item, quota }: { item: Item; quota: Quota }) {
  const [{ label, show }, used, limit] = [FIELDS[item], quota.state[item], quota.config[item]]
  if (limit !== null && limit + used > 0)
    return <Meter label={label} value={limit === 0 ? 1 : used / limit} detail={`${show(used)} of ${show(limit)}`} />
  return (
    <div className="flex flex-col justify-between gap-1.5">
      <span className="text-ink-2">{label}</span>
      <span className="num text-xs text-ink-3">{limit === null ? `${show(used)}, no limit` : 'None allowed'}</span>
    </div>
  )
}

export function ProjectQuota({ projectId: id }: { projectId: string }) {
  const query = useQuery({
    ...readTagged(['projects', 'one', id, 'quota'], '/projects/{id}/quota', { params: { id } }),
    refetchInterval: POLL_MS,
  })
  const [edited, setEdited] = useState<Tagged<Quota>>()
  const denied = useDenied('settings:write')
  return (
    <QueryState query={query} what="the quota">
      {quota => (
        <Card
          title="Quota"
          className="m-5"
          actions={
            <Button size="sm" icon={<Pencil />} disabledReason={denied} onClick={() => setEdited(quota)}>
              Edit quota
            </Button>
          }
        >
          <div className="grid gap-6 sm:grid-cols-3">
            {(Object.keys(FIELDS) as Item[]).map(item => (
              <Use key={item} item={item} quota={quota} />
            ))}
          </div>
          {edited && <QuotaDialog id={id} quota={edited} onClose={() => setEdited(undefined)} />}
        </Card>
      )}
    </QueryState>
  )
}
