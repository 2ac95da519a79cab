import { useQuery } from '@tanstack/react-query'
import { useSession } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { buttonClass } from '../../ui/Button.tsx'
import { originOf, paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'

/** Leads to this page on the other hosts: only a browser that connects to a host can tell that its new certificate works. */
export function OtherCertificates() {
  const here = useSession()?.hostName
  const members = useQuery(queries.cluster()).data?.members ?? []
  const hosts = useQuery(queries.hosts()).data ?? []
  if (members.length < 2) return null
  const others = hosts.filter(({ name }) => name !== here).sort(byName)
  return (
    <nav aria-label="Certificates of other hosts" className="flex flex-wrap items-center gap-2">
      <span className="text-ink-2">Each host has its own certificate. Open this page on</span>
      {others.map(({ id, name, state }) => (
        <a
          key={id}
          href={originOf(state.addresses[0] ?? name) + paths.settings('certificate')}
          className={buttonClass('default', 'sm')}
        >
          {name}
        </a>
      ))}
    </nav>
  )
}
