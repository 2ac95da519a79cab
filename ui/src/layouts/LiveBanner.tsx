import { useQuery } from '@tanstack/react-query'
import { MemoryStick } from 'lucide-react'
import { queries } from '../api/queries.ts'
import { Link } from '../components/Link.tsx'
import { paths } from '../util/paths.ts'

/** Warns on every page of a live system that changes are lost at shutdown. */
export function LiveBanner() {
  // Does not change while the host is running.
  const { data } = useQuery({ ...queries.hosts(), refetchInterval: false })
  if (data?.some(host => host.state.live) !== true) return null
  return (
    <p className="flex items-center gap-2 bg-warn-soft px-5 py-1.5 text-warn">
      <MemoryStick aria-hidden className="size-3.5 shrink-0" />
      <span className="min-w-0 flex-1 text-pretty">
        Live session: all changes are lost at shutdown, including virtual machines and settings.
      </span>
      <Link href={paths.install()} className="shrink-0 font-medium underline">
        Install to disk…
      </Link>
    </p>
  )
}
