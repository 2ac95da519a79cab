import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { GrantScope } from '../../api/access-queries.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import { Ago } from '../../components/Ago.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { GrantDialog } from './GrantDialog.tsx'
import { refText, scopeText } from './labels.ts'
import { RowActions } from './RowActions.tsx'

/** The grants on one project or VM; without `scope`, all of them. */
export function GrantsCard({ scope }: { scope?: GrantScope }) {
  const query = useQuery(accessQueries.grants())
  const denied = useDenied('settings:write')
  const [isGranting, setGranting] = useState(false)
  const add = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setGranting(true)}>
      Grant role
    </Button>
  )
  return (
    <Card title="Grants" padded={false} actions={add}>
      <QueryState query={query} what="the grants">
        {grants => (
          <SimpleTable
            label="Grants"
            head={['To', 'Role', 'On', 'Name', 'Expires', '']}
            empty="No roles are granted here."
            rows={grants
              .filter(({ state }) => scope === undefined || Object.values(scope).includes(state.scope?.id ?? ''))
              .map(({ id, name, config, state }) => ({
                key: id,
                cells: [
                  refText(state.subject),
                  state.role,
                  scopeText(state),
                  name,
                  config.expiresAt ? <Ago key="expiry" at={config.expiresAt} /> : 'Never',
                  <RowActions
                    key="actions"
                    kind="grants"
                    id={id}
                    name={`${state.role} from ${state.subject.name} on ${scopeText(state)}`}
                  />,
                ],
              }))}
          />
        )}
      </QueryState>
      {isGranting && <GrantDialog scope={scope} onClose={() => setGranting(false)} />}
    </Card>
  )
}
