import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import { Card } from '../../../ui/Card.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { RefLinks } from '../../UsedBy.tsx'
import { addressOf, INGRESS_LABELS, relationsQuery } from '../relations.ts'

/** The router entries that lead to the VM, its linked clones, and its source. Nothing if it has none of them. */
export function RelationsCard({ vm }: { vm: Vm }) {
  // Clones and routers change without an event for this VM.
  const { data } = useQuery({ ...relationsQuery(vm.id), staleTime: 0, refetchInterval: 30_000 })
  const seesRouters = useMayEverywhere('networks:read')
  const { ingress = [], linkedClones = [], cloneSources = [] } = data ?? {}
  const items = [
    ...[...Map.groupBy(ingress, ({ type }) => type)].map(([type, entries]) => ({
      label: INGRESS_LABELS[type],
      value: entries.map(entry => (
        <div key={`${entry.router.id} ${addressOf(entry)}`}>
          <span className="font-mono text-xs">{addressOf(entry)}</span>
          {seesRouters && (
            <>
              {' '}
              on <RefLinks refs={[entry.router]} />
            </>
          )}
        </div>
      )),
    })),
    ...(cloneSources.length > 0 ? [{ label: 'Linked clone of', value: <RefLinks refs={cloneSources} /> }] : []),
    ...(linkedClones.length > 0 ? [{ label: 'Linked clones', value: <RefLinks refs={linkedClones} /> }] : []),
  ]
  if (items.length === 0) return null
  return (
    <Card title="Related objects">
      <PropertiesTable items={items} />
    </Card>
  )
}
