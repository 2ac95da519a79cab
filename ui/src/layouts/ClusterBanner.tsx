import { useQuery } from '@tanstack/react-query'
import { Unplug } from 'lucide-react'
import { queries } from '../api/queries.ts'
import { Link } from '../components/Link.tsx'
import { paths } from '../util/paths.ts'

/** Says on every page why the cluster accepts no changes. */
export function ClusterBanner() {
  const reason = useQuery(queries.cluster()).data?.readOnlyReason
  return (
    <div role="status">
      {reason && (
        <div className="flex flex-wrap items-center gap-x-3 gap-y-1.5 bg-bad-soft px-5 py-1.5 text-bad">
          <Unplug aria-hidden className="size-3.5 shrink-0" />
          <p className="min-w-0 flex-1 basis-60 text-pretty">
            <strong className="font-medium">The cluster is read-only.</strong> {reason}
          </p>
          <Link href={paths.cluster()} className="underline">
            Show cluster
          </Link>
        </div>
      )}
    </div>
  )
}
