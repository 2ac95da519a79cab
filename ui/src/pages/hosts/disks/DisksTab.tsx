import { useQuery } from '@tanstack/react-query'
import type { Host, HostDisk } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import type { Tone } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { IscsiCard } from '../iscsi/IscsiCard.tsx'
import { NvmeCard } from '../nvme/NvmeCard.tsx'
import { AdaptersCard } from './AdaptersCard.tsx'
import { describeUse, eraseWarning, whyNotWipe } from './disk-view.ts'

const HEALTH: Record<HostDisk['health'], { tone: Tone; label: string }> = {
  good: { tone: 'ok', label: 'Healthy' },
  failing: { tone: 'bad', label: 'Failing' },
  unknown: { tone: 'neutral', label: 'Not reported' },
}

const question = (disk: HostDisk) => ({
  title: `Erase the partitions of ${disk.path}?`,
  message: eraseWarning(disk),
  action: 'Erase partitions',
  typeName: disk.id,
})

/** The disks of a host with their content, and erasing unused ones. */
export function DisksTab({ host }: { host: Host }) {
  const query = useQuery(queries.disks(host.id))
  const denied = useDenied('storage:write')
  const wipe = useAction({
    title: (disk: HostDisk) => `Erase the partitions of ${disk.path}`,
    run: (disk: HostDisk) =>
      api('POST', '/hosts/{id}/disks/{disk}/actions/wipe', {
        params: { id: host.id, disk: disk.id },
        body: { confirm: disk.id },
      }),
    refresh: [['hosts'], ['tasks']],
  })
  const askToConfirm = async (disk: HostDisk) => {
    if (await confirm(question(disk))) wipe.mutate(disk)
  }
  return (
    <div className="flex flex-col gap-4 px-5 py-4">
      <p className="text-pretty text-ink-2">
        A blank disk can become a <TextLink href={paths.pools()}>storage pool</TextLink>.
      </p>
      <Card title="Disks" padded={false}>
        <QueryState query={query} what="the disks">
          {disks => (
            <SimpleTable
              label="Disks"
              head={['Disk', 'Model', 'Serial number', 'Size', 'Health', 'Usage', '']}
              rows={disks.map(disk => ({
                key: disk.id,
                cells: [
                  <span key="d" className="font-mono text-xs" title={disk.id}>
                    {disk.path}
                  </span>,
                  disk.model || '–',
                  <span key="s" className="font-mono text-xs">
                    {disk.serial || '–'}
                  </span>,
                  formatBytes(disk.sizeBytes),
                  <StateBadge key="h" {...HEALTH[disk.health]} />,
                  <span key="u" className="block max-w-80 truncate" title={describeUse(disk)}>
                    {describeUse(disk)}
                  </span>,
                  <Button
                    key="w"
                    aria-label={`Erase partitions of ${disk.path}…`}
                    busy={wipe.isPending && wipe.variables.id === disk.id}
                    disabledReason={denied ?? whyNotWipe(disk)}
                    onClick={() => void askToConfirm(disk)}
                  >
                    Erase partitions…
                  </Button>,
                ],
              }))}
              empty="No disks found."
            />
          )}
        </QueryState>
      </Card>
      <AdaptersCard host={host} />
      <IscsiCard host={host} />
      <NvmeCard host={host} />
    </div>
  )
}
