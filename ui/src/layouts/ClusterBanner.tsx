import { useQuery } from '@tanstack/react-query'
import { Unplug } from 'lucide-react'
import { adviceWithoutQuorum } from '../../../mgmt/src/cluster/quorum/quorum.rules.ts'
import { queries } from '../api/queries.ts'
import { Link } from '../components/Link.tsx'
import { paths } from '../util/paths.ts'

/** Says on every page that the cluster accepts no changes, and what to do. */
export function ClusterBanner() {
  const cluster = useQuery(queries.cluster()).data
  return (
    <div role="status">
      {cluster?.readOnlyReason && (
        <div className="flex flex-wrap items-center gap-x-3 gap-y-1.5 bg-bad-soft px-5 py-1.5 text-bad">
          <Unplug aria-hidden className="size-3.5 shrink-0" />
          <p className="min-w-0 flex-1 basis-60 text-pretty">
            <strong className="font-medium">The cluster is read-only.</strong> {adviceWithoutQuorum(cluster)}
          </p>
          <Link href={paths.cluster()} className="underline">
            Show cluster
          </Link>
        </div>
      )}
    </div>
  )
}
