import { useQuery } from '@tanstack/react-query'
import { queries } from '../../../api/queries.ts'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { originOf } from '../../../util/paths.ts'

/** The provider only sends browsers back to addresses that it knows. */
export function ReturnAddresses({ title, noun, path }: { title: string; noun: string; path: string }) {
  const hosts = useQuery(queries.hosts()).data ?? []
  const others = hosts.flatMap(({ state }) => state.addresses.slice(0, 1)).map(address => originOf(address))
  return (
    <Card title={title}>
      <p className="mb-2 text-pretty text-ink-2">
        Allow these at the provider: one for each address you use to open a host.
      </p>
      <ul className="flex flex-col gap-1">
        {[...new Set([window.location.origin, ...others])].map(origin => (
          <li key={origin}>
            <CopyText text={`${origin}${path}`} label={noun} wrap evident />
          </li>
        ))}
      </ul>
    </Card>
  )
}
