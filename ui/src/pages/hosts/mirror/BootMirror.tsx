import { useQuery } from '@tanstack/react-query'
import type { Host, HostMirror } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { Skeleton } from '../../../ui/Skeleton.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { Candidates } from './Candidates.tsx'
import { describeLoss, describeRebuild, MIRROR, rowsOf } from './mirror-labels.ts'

function Members({ mirror }: { mirror: HostMirror }) {
  return (
    <SimpleTable
      label="Disks of the boot mirror"
      head={['Disk', 'Status', 'Model', 'Serial number']}
      rows={rowsOf(mirror).map(({ disk, view }, index) => ({
        key: disk?.disk ?? `missing ${index}`,
        cells: [
          <span key="d" className="font-mono text-xs">
            {disk?.disk ?? '–'}
          </span>,
          <StateBadge key="l" {...view} />,
          disk?.model || '–',
          <span key="s" className="font-mono text-xs">
            {disk?.serial || '–'}
          </span>,
        ],
      }))}
      empty="No disks found."
    />
  )
}

function Rebuild({ rebuild }: { rebuild: NonNullable<HostMirror['rebuild']> }) {
  const { doneBytes, totalBytes } = rebuild
  return (
    <div className="flex flex-col gap-2 border-b px-4 py-3">
      <ProgressBar label="Rebuilding the boot mirror" value={totalBytes > 0 ? doneBytes / totalBytes : null} />
      <p className="num text-ink-2">{describeRebuild(rebuild)}</p>
      <p className="text-pretty text-ink-2">
        The new disk is being synchronised. Until then, the data is on one disk only. You can keep using the host.
      </p>
    </div>
  )
}

function Degraded({ host, mirror }: { host: Host; mirror: HostMirror }) {
  const size = formatBytes(mirror.neededBytes ?? 0)
  return (
    <>
      <div className="border-b px-4 py-3">
        <Notice tone="warn" title="Replace the disk: the mirror has no redundancy">
          {describeLoss(mirror)} The host keeps running on the remaining disk. Remove the missing or failed one, insert
          one of {size} or more, and select it below.{' '}
          <TextLink href={paths.help('boot-mirror')}>How to replace a disk</TextLink>
        </Notice>
      </div>
      <Members mirror={mirror} />
      <div className="border-t">
        <h3 className="px-4 pt-3 pb-1 text-sm font-medium">Replacement disks</h3>
        <Candidates host={host} mirror={mirror} />
      </div>
    </>
  )
}

function Content({ host, mirror }: { host: Host; mirror: HostMirror }) {
  switch (mirror.state) {
    case 'none':
      return (
        <p className="px-4 py-3 text-pretty text-ink-2">
          This host is installed on one disk. A boot mirror can only be set up during installation.{' '}
          <TextLink href={paths.help('boot-mirror')}>About the boot mirror</TextLink>
        </p>
      )
    case 'degraded':
      return <Degraded host={host} mirror={mirror} />
    case 'rebuilding':
    case 'healthy':
      return (
        <>
          {mirror.rebuild && <Rebuild rebuild={mirror.rebuild} />}
          <Members mirror={mirror} />
        </>
      )
  }
}

/** State of the boot mirror, and replacing a failed disk. */
export function BootMirror({ host }: { host: Host }) {
  const query = useQuery(queries.mirror(host.id))
  return (
    <Card
      title="Boot mirror"
      padded={false}
      {...(query.data && { actions: <StateBadge {...MIRROR[query.data.state]} /> })}
    >
      <QueryState query={query} what="the boot mirror" loading={<Skeleton className="m-4 h-16" />}>
        {mirror => <Content host={host} mirror={mirror} />}
      </QueryState>
    </Card>
  )
}
