import type { HostPath } from '../../../../mgmt/api-types.ts'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { pathView } from './host-network-view.ts'

/** The paths of one host: a row for each other host, and a column for each network. */
export function PathTable({ paths }: { paths: readonly HostPath[] }) {
  const networks = [...new Set(paths.map(({ network }) => network))]
  const sorted = paths.toSorted((a, b) => a.hostName.localeCompare(b.hostName, 'en', { numeric: true }))
  return (
    <SimpleTable
      label="Paths to other hosts"
      empty="This host shares no cluster or overlay network with another one."
      head={['To', ...networks.map(network => network ?? 'Management network')]}
      rows={[...Map.groupBy(sorted, ({ hostId }) => hostId)].map(([hostId, own]) => ({
        key: hostId,
        cells: [
          own[0]?.hostName,
          ...networks.map(network => (
            <StateBadge key={network} {...pathView(own.find(path => path.network === network))} />
          )),
        ],
      }))}
    />
  )
}
