import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { AlertRule } from '../../../../../mgmt/api-types.ts'
import { describeCondition } from '../../../../../mgmt/src/monitoring/alerts/custom/condition.rules.ts'
import { alertRules } from '../../../api/alert-queries.ts'
import { useDenied } from '../../../api/can.ts'
import { SEVERITIES } from '../../../components/alerts/severities.ts'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { ListTab } from '../ListTab.tsx'
import { RowActions } from '../RowActions.tsx'
import { useSelectionText } from '../useSelectionText.ts'
import { AlertRuleDialog } from './AlertRuleDialog.tsx'

const ALL = { hosts: 'All hosts', vms: 'All virtual machines', pools: 'All storage pools' }

export function RulesTab() {
  const denied = useDenied('settings:write')
  const selectionText = useSelectionText()
  const [dialog, setDialog] = useState<{ rule?: AlertRule }>()
  return (
    <>
      <ListTab
        title="Alert rules"
        query={useQuery(alertRules())}
        create={{ label: 'Create rule', denied, onClick: () => setDialog({}) }}
        empty="No rules. Failures always raise an alert; create a rule to watch a metric with your own threshold."
        head={['Condition', 'Applies to', 'Severity']}
        cells={({ config }) => [
          describeCondition(config),
          selectionText(config) || ALL[config.target],
          <StateBadge
            key="severity"
            {...(config.enabled ? SEVERITIES[config.severity] : { tone: 'neutral', label: 'Disabled' })}
          />,
        ]}
        actions={rule => (
          <RowActions
            kind="alert-rules"
            item={rule}
            consequence="Its active alerts are resolved."
            denied={denied}
            onEdit={() => setDialog({ rule })}
          />
        )}
      />
      {dialog && <AlertRuleDialog {...dialog} onClose={() => setDialog(undefined)} />}
    </>
  )
}
