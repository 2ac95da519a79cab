import { useQuery } from '@tanstack/react-query'
import { Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { SecurityGroup, SecurityRule } from '../../../../mgmt/api-types.ts'
import { denies, RULE_PRIORITY, rankOf } from '../../../../mgmt/src/network/security/precedence.rules.ts'
import { hasPorts } from '../../../../mgmt/src/network/security/protocols.rules.ts'
import { describePeer, describeService } from '../../../../mgmt/src/network/security/wording.rules.ts'
import { useMayEverywhere } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { othersThan, withCurrent } from '../../api/current.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { RuleDialog } from './RuleDialog.tsx'
import { securityApi } from './security-api.ts'
import { serviceOf } from './security-view.ts'
import { useGroupDenied } from './useGroupDenied.ts'

const WORDS = {
  inbound: { title: 'Inbound rules', peer: 'Source', way: 'from' },
  outbound: { title: 'Outbound rules', peer: 'Destination', way: 'to' },
}

/** The rules of one direction in the order in which they apply, with the packets that each has matched on all hosts. */
export function RulesCard({
  group,
  direction,
}: {
  group: Tagged<SecurityGroup>
  direction: SecurityRule['direction']
}) {
  const [edited, setEdited] = useState<SecurityRule | 'new' | null>(null)
  const denied = useGroupDenied(group)
  const { mode, mandatory } = group.config
  const seesHits = useMayEverywhere('networks:read') || !mandatory
  const groups = useQuery(securityQueries.allGroups()).data
  const hits = useQuery({ ...securityQueries.hits(group.id), enabled: seesHits }).data ?? []
  const words = WORDS[direction]
  const peerOf = (rule: SecurityRule) => describePeer(rule.peer, id => groups?.find(each => each.id === id)?.name)
  const describe = (rule: SecurityRule) => `${describeService(rule)} ${words.way} ${peerOf(rule)}`
  const packetsOf = (ruleId: string | null) => {
    const own = hits.filter(each => each.direction === direction && each.ruleId === ruleId)
    return own.length === 0 ? '–' : own.reduce((sum, { packets }) => sum + packets, 0).toLocaleString()
  }
  const remove = useAction({
    title: 'Delete the rule',
    run: (rule: SecurityRule) =>
      withCurrent(
        () => securityApi.read(group),
        (current, ifMatch) => securityApi.update(current, { rules: othersThan(rule, current.config.rules) }, ifMatch),
      ),
    refresh: [['security-groups']],
  })
  const ask = async (rule: SecurityRule) => {
    const message = denies(rule)
      ? `It denies ${describe(rule)}. Other rules then decide on these connections.`
      : `It allows ${describe(rule)}. Connections that no other rule allows end.`
    if (await confirm({ title: 'Delete the rule?', message, action: 'Delete' })) remove.mutate(rule)
  }
  const rows = group.config.rules
    .filter(rule => rule.direction === direction)
    .sort((a, b) => rankOf(b, group.config) - rankOf(a, group.config))
    .map(rule => ({
      key: rule.id,
      cells: [
        <span key="service">
          {describeService(rule)}{' '}
          <span className="text-ink-2">
            {(hasPorts(rule.protocol) || rule.protocol === 'icmp') && serviceOf(rule)?.name}
          </span>
        </span>,
        peerOf(rule),
        `${denies(rule) ? 'Deny' : 'Allow'}${rule.log ? ' and log' : ''}`,
        rule.priority ?? RULE_PRIORITY.default,
        packetsOf(rule.id),
        rule.description,
        <span key="actions" className="flex justify-end gap-0.5">
          <IconButton
            size="sm"
            label={`Edit ${describe(rule)}`}
            icon={<Pencil />}
            disabledReason={denied}
            onClick={() => setEdited(rule)}
          />
          <IconButton
            size="sm"
            label={`Delete ${describe(rule)}`}
            icon={<Trash2 />}
            disabledReason={denied}
            onClick={() => void ask(rule)}
          />
        </span>,
      ],
    }))
  const action = mandatory ? 'Other groups decide' : mode === 'enforce' ? 'Block and log' : 'Log only'
  const otherwise = { key: 'otherwise', cells: ['Everything else', 'anywhere', action, '', packetsOf(null), '', ''] }
  return (
    <>
      <Card
        title={words.title}
        padded={false}
        actions={
          <Button icon={<Plus />} disabledReason={denied} onClick={() => setEdited('new')}>
            Add {direction} rule
          </Button>
        }
      >
        <SimpleTable
          label={words.title}
          head={['Service', words.peer, 'Action', 'Priority', 'Packets', 'Description', '']}
          rows={[...rows, otherwise]}
          empty=""
        />
      </Card>
      {edited && (
        <RuleDialog
          group={group}
          direction={direction}
          rule={edited === 'new' ? undefined : edited}
          onClose={() => setEdited(null)}
        />
      )}
    </>
  )
}
