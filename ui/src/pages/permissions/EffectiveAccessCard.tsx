import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { EffectiveAccess } from '../../../../mgmt/api-types.ts'
import type { GrantScope } from '../../api/access-queries.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { permissionsText, refText, scopeText } from './labels.ts'

const reasonText = ({ role, through, ...where }: EffectiveAccess['reasons'][number]) =>
  `${role} on ${scopeText(where)}${through ? `, through ${refText(through)}` : ''}`

/** Who can do what here, and why. */
export function EffectiveAccessCard({ scope, children }: { scope: GrantScope; children?: ReactNode }) {
  const query = useQuery(accessQueries.effective(scope))
  return (
    <Card title="Effective access" padded={false}>
      {children}
      <QueryState query={query} what="the effective access">
        {all => (
          <SimpleTable
            label="Effective access"
            head={['Who', 'Permissions', 'Reason']}
            empty="No user has access."
            rows={all.map(({ subject, permissions, reasons }) => ({
              key: subject.id,
              cells: [
                refText(subject),
                <p key="permissions" className="max-w-96 py-1.5 whitespace-normal">
                  {permissionsText(permissions)}
                </p>,
                <ul key="reasons" className="py-1.5">
                  {reasons.map(reason => (
                    <li key={reason.grantId}>{reasonText(reason)}</li>
                  ))}
                </ul>,
              ],
            }))}
          />
        )}
      </QueryState>
    </Card>
  )
}
