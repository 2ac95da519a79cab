import { useQuery } from '@tanstack/react-query'
import type { Balancing, Cluster } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { balancing } from '../../../api/placement-queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'

type Config = Balancing['config']

const MODES = [
  { value: 'off', label: 'Off', description: 'Virtual machines stay where they are.' },
  { value: 'recommend', label: 'Recommendations', description: 'Migrations are recommended here, and you apply them.' },
  { value: 'automatic', label: 'Automatic', description: 'Virtual machines are live-migrated automatically.' },
] as const

const THRESHOLDS = [
  { value: 'full', label: 'Only when a host is nearly full' },
  { value: 'clear', label: 'When a host is clearly busier than another' },
  { value: 'small', label: 'Even when hosts differ only slightly' },
] as const

function Recommendations({ state, isAutomatic }: { state: Balancing['state']; isAutomatic: boolean }) {
  const denied = useDenied('vms:write')
  const { recommendations, plannedAt } = state
  const apply = useAction<string[] | undefined>({
    title: 'Apply',
    run: vmIds => api('POST', '/cluster/balancing/actions/apply', { body: vmIds ? { vmIds } : {} }),
    refresh: [['members'], ['tasks'], ['vms']],
  })
  const quiet = isAutomatic ? 'No migrations are planned.' : 'No recommendations: the hosts are balanced.'
  return (
    <>
      <SimpleTable
        label="Recommendations"
        head={['Virtual machine', 'From', 'To', 'Reason', '']}
        empty={plannedAt === null ? 'Measuring the load. This takes about five minutes.' : quiet}
        rows={recommendations.map(({ vmId, vmName, fromName, toName, reason }) => ({
          key: vmId,
          cells: [
            <span key="name" className="font-medium">
              {vmName}
            </span>,
            fromName,
            toName,
            <span key="reason" className="block max-w-100 whitespace-normal">
              {reason}
            </span>,
            <Button
              key="apply"
              size="sm"
              aria-label={`Apply: migrate ${vmName} to ${toName}`}
              disabledReason={denied}
              busy={apply.isPending}
              onClick={() => apply.mutate([vmId])}
            >
              Apply
            </Button>,
          ],
        }))}
      />
      {recommendations.length > 1 && (
        <div className="border-t px-4 py-3">
          <Button disabledReason={denied} busy={apply.isPending} onClick={() => apply.mutate(undefined)}>
            Apply all
          </Button>
        </div>
      )}
    </>
  )
}

/** Load balancing settings, and the recommended migrations. */
export function BalancingCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const { data } = useQuery(balancing())
  const save = useAction<Partial<Config>>({
    title: 'Change load balancing',
    run: body => api('PATCH', '/cluster/balancing', { body, ifMatch: '*' }),
    refresh: [['members']],
  })
  if (data === undefined) return null
  const { config, state } = data
  const { mode, threshold } = { ...config, ...(save.isPending ? save.variables : {}) }
  return (
    <Card title="Load balancing" padded={false}>
      <div className="flex flex-col gap-4 px-4 py-3">
        <RadioCards
          label="Migrate running virtual machines away from busy hosts"
          columns={3}
          value={mode}
          onChange={value => save.mutate({ mode: value })}
          cards={MODES.map(card => ({
            ...card,
            disabledReason: card.value === mode ? undefined : (denied ?? undefined),
          }))}
        />
        {mode !== 'off' && (
          <Field
            label="Threshold"
            hint={
              state.plannerName === null
                ? undefined
                : `Planned by ${state.plannerName}. If it fails, another host takes over.`
            }
          >
            <Select
              className="max-w-100"
              options={THRESHOLDS}
              value={threshold}
              disabled={denied !== null}
              onChange={value => save.mutate({ threshold: value })}
            />
          </Field>
        )}
      </div>
      {mode !== 'off' && (
        <div className="border-t">
          <Recommendations state={state} isAutomatic={mode === 'automatic'} />
        </div>
      )}
    </Card>
  )
}
