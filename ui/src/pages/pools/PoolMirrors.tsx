import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { canBeMirrored } from '../../../../mgmt/src/storage/disks/transport.rules.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { isBlankDisk } from '../hosts/disks/disk-view.ts'
import { DiskCards } from './DiskCards.tsx'
import { poolApi } from './pool-api.ts'

const STATUS = {
  active: { tone: 'ok', label: 'Online' },
  rebuilding: { tone: 'info', label: 'Rebuilding' },
  failed: { tone: 'bad', label: 'Failed' },
  missing: { tone: 'bad', label: 'Missing' },
} as const

/** The disks of each mirror of a pool. */
export function PoolMirrors({ pool: { config, state } }: { pool: Pool }) {
  const disks = useQuery(queries.disks(config.hostId)).data
  const rows = (state.mirrors ?? []).flatMap(({ members, rebuiltPercent }, number) =>
    Array.from({ length: Math.max(2, members.length) }, (_, at) => {
      const { path = '–', status = 'missing' } = members[at] ?? {}
      const disk = disks?.find(each => each.path === path)
      const { tone, label } = STATUS[status]
      const shown = status === 'rebuilding' ? `${label}, ${rebuiltPercent ?? 0} %` : label
      const badge = <StateBadge key="status" tone={tone} label={shown} />
      return { key: `${number} ${at}`, cells: [number + 1, path, disk?.model || '–', disk?.serial || '–', badge] }
    }),
  )
  return (
    <Card title="Mirrored disks" padded={false}>
      <SimpleTable
        label="Disks of the mirrors"
        head={['Mirror', 'Disk', 'Model', 'Serial number', 'Status']}
        empty="Not reported while it is offline."
        rows={rows}
      />
    </Card>
  )
}

/** Rebuilds a degraded mirror onto a blank disk, or onto the one that it has dropped. */
export function ReplaceDisk({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const { hostId } = pool.config
  const mirrors = pool.state.mirrors ?? []
  const [chosen, setChosen] = useState<string | null>(null)
  const neededBytes = Math.min(...mirrors.flatMap(each => (each.status === 'degraded' ? each.neededBytes : [])))
  const working = mirrors.flatMap(({ members }) => members.flatMap(each => (each.status === 'failed' ? [] : each.path)))
  const candidates = useQuery(queries.disks(hostId)).data?.filter(disk => {
    const isDropped = (disk.usedBy?.pool?.id ?? disk.formerMirroredPool?.id) === pool.id && !working.includes(disk.path)
    return (isDropped || isBlankDisk(disk)) && canBeMirrored(disk) && disk.sizeBytes >= neededBytes
  })
  const replace = useAction({
    title: `Replace a disk of ${pool.name}`,
    run: () => poolApi.replaceDisk(pool.id, chosen ?? ''),
    done: `Rebuilding the mirror of ${pool.name}`,
    refresh: [['pools'], ['hosts'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={`Replace a disk of ${pool.name}`}
      description="The disk that you choose is overwritten with a copy of the remaining one. VMs keep running."
      action="Replace"
      reason={chosen === null ? 'Choose a disk' : null}
      submit={replace}
    >
      {candidates?.length === 0 ? (
        <Notice tone="info" title={`This host has no blank disk of ${formatBytes(neededBytes)} or more`}>
          Insert one, or erase one that is no longer needed:{' '}
          <TextLink href={paths.host(hostId, 'disks')}>Disks of the host</TextLink>
        </Notice>
      ) : (
        <DiskCards disks={candidates ?? []} value={chosen} onChange={setChosen} />
      )}
    </FormDialog>
  )
}
