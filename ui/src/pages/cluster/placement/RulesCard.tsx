import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { Cluster, PlacementRule } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { placementRules } from '../../../api/placement-queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { RuleDialog } from './RuleDialog.tsx'
import { RULE_TYPES, ruleText } from './rule-labels.ts'

function State({ rule: { config, state } }: { rule: PlacementRule }) {
  if (!config.enabled) return <StateBadge tone="neutral" label="Off" />
  if (state.problems.length === 0) return <StateBadge tone="ok" label="Satisfied" />
  return (
    <div className="flex max-w-100 flex-col gap-1 py-2 whitespace-normal">
      <StateBadge tone="warn" label="Violated" />
      {state.problems.map(({ reason, advice }) => (
        <span key={reason} className="text-pretty text-ink-2">
          {reason} {advice}
        </span>
      ))}
    </div>
  )
}

/** The affinity rules of the cluster. */
export function RulesCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const rules = useQuery(placementRules()).data ?? []
  const [edited, setEdited] = useState<PlacementRule | 'new'>()
  const remove = useAction<PlacementRule>({
    title: ({ name }) => `Delete ${name}`,
    run: ({ id }) => api('DELETE', '/cluster/placement-rules/{id}', { params: { id }, ifMatch: '*' }),
    refresh: [['members']],
  })
  const askToRemove = async (rule: PlacementRule) => {
    const message = 'Virtual machines stay where they are. New placements no longer follow this rule.'
    if (await confirm({ title: `Delete ${rule.name}?`, message, action: 'Delete' })) remove.mutate(rule)
  }
  const hostName = (id: string) => cluster.members.find(member => member.id === id)?.name
  return (
    <Card
      title="Affinity rules"
      padded={false}
      actions={
        <Button size="sm" icon={<Plus />} disabledReason={denied} onClick={() => setEdited('new')}>
          Create rule
        </Button>
      }
    >
      <SimpleTable
        label="Affinity rules"
        head={['Name', 'Rule', 'Applies to', 'Status', '']}
        empty="No rules: virtual machines can run on any host."
        rows={rules.map(rule => ({
          key: rule.id,
          cells: [
            <span key="name" className="font-medium">
              {rule.name}
            </span>,
            RULE_TYPES[rule.config.type].label,
            <span key="vms" className="block max-w-100 whitespace-normal">
              {ruleText(rule, hostName)}
            </span>,
            <State key="state" rule={rule} />,
            <span key="actions" className="flex gap-1">
              <Button
                size="sm"
                variant="ghost"
                aria-label={`Edit ${rule.name}`}
                disabledReason={denied}
                onClick={() => setEdited(rule)}
              >
                Edit
              </Button>
              <Button
                size="sm"
                variant="ghost"
                aria-label={`Delete ${rule.name}`}
                disabledReason={denied}
                onClick={() => void askToRemove(rule)}
              >
                Delete
              </Button>
            </span>,
          ],
        }))}
      />
      {edited && (
        <RuleDialog
          cluster={cluster}
          rule={edited === 'new' ? undefined : edited}
          onClose={() => setEdited(undefined)}
        />
      )}
    </Card>
  )
}
