import { useQuery } from '@tanstack/react-query'
import { ListOrdered, Plus } from 'lucide-react'
import { useState } from 'react'
import type { ImportWave } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { CreateWave } from './CreateWave.tsx'
import { countCutOver, METHODS, WAVE_STATUS } from './wave-labels.ts'
import { waveQueries } from './wave-queries.ts'

const cellsOf = (wave: ImportWave) => [
  <TextLink key="name" href={paths.wave(wave.id)}>
    {wave.name}
  </TextLink>,
  <StateBadge key="status" {...WAVE_STATUS[wave.state.status]} />,
  countCutOver(wave),
  formatBytes(wave.state.vms.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)),
  METHODS[wave.config.method].label,
]

export function WavesTab({ sourceId }: { sourceId: string }) {
  const query = useQuery({
    ...waveQueries.list(),
    select: all => all.filter(({ config }) => config.vmwareSourceId === sourceId),
  })
  const denied = useDenied('settings:write')
  const [isCreating, setCreating] = useState(false)
  const create = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create wave
    </Button>
  )
  return (
    <div className="flex h-full flex-col gap-3 overflow-y-auto p-5">
      <QueryState query={query} what="the waves">
        {waves =>
          waves.length === 0 ? (
            <EmptyState icon={<ListOrdered />} title="No waves" actions={create}>
              A wave is a list of VMs that you copy, test in isolation, and cut over together.{' '}
              <TextLink href={paths.help('waves')}>About waves</TextLink>
            </EmptyState>
          ) : (
            <>
              <div className="flex justify-end">{create}</div>
              <Card padded={false}>
                <SimpleTable
                  label="Waves"
                  head={['Name', 'Status', 'Cut over', 'Size', 'Method']}
                  empty="No waves."
                  rows={waves.map(wave => ({ key: wave.id, cells: cellsOf(wave) }))}
                />
              </Card>
            </>
          )
        }
      </QueryState>
      {isCreating && <CreateWave sourceId={sourceId} vmIds={[]} onClose={() => setCreating(false)} />}
    </div>
  )
}
