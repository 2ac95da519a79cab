import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { ImportWave } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { TextLink, useNavigateTo } from '../../../components/Link.tsx'
import { usePage } from '../../../components/page.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { PageHeader } from '../../../ui/PageHeader.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { EditWave } from './EditWave.tsx'
import { useWaveActions } from './useWaveActions.tsx'
import { WaveTable } from './WaveTable.tsx'
import { countCutOver, eligible, METHODS, WAVE_STATUS, whyNone } from './wave-labels.ts'
import { waveQueries } from './wave-queries.ts'

const wavesOf = ({ config }: ImportWave) => paths.vmwareSource(config.vmwareSourceId, 'waves')

function summaryOf(wave: ImportWave): string {
  const { method, window, bandwidthMiBps } = wave.config
  const parts = [
    `${countCutOver(wave)} cut over`,
    METHODS[method].label,
    bandwidthMiBps && `at most ${bandwidthMiBps} MiB/s`,
    window && `copies from ${window.from} to ${window.to} (${window.timeZone})`,
  ]
  return parts.filter(Boolean).join(' · ')
}

function nextStep({ state: { vms } }: ImportWave) {
  if (vms.some(({ status }) => status === 'planned')) return 'copy'
  return vms.some(({ status }) => status === 'copied') ? 'test' : 'cut-over'
}

function WaveView({ wave }: { wave: ImportWave }) {
  const { id, name, state } = wave
  const navigate = useNavigateTo()
  const actions = useWaveActions(wave)
  const [isEditing, setEditing] = useState(false)
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/import-waves/{id}', { params: { id }, ifMatch: '*' }),
    refresh: [['import-waves', 'list']],
    onSuccess: () => navigate(wavesOf(wave)),
  })
  const askToRemove = async () => {
    const message =
      'Its copies are deleted. VMs that have been cut over stay, but can no longer be returned from here. Nothing is deleted in VMware.'
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete', typeName: name })) remove.mutate()
  }
  const [whyKept] = state.vms.flatMap(vm => whyNone('remove', [vm]) ?? [])
  const steps = ['copy', eligible('end-test', state.vms).length > 0 ? 'end-test' : 'test', 'cut-over'] as const
  const buttons = steps.map(verb => {
    const { label, reason, run } = actions.on(verb, state.vms)
    const variant = verb === nextStep(wave) && !reason ? 'primary' : 'default'
    return (
      <Button key={verb} variant={variant} disabledReason={reason} onClick={run}>
        {label}
      </Button>
    )
  })
  const menu = (
    <Menu trigger={<IconButton label="More actions" icon={<Ellipsis />} />}>
      {[actions.on('cancel', state.vms), actions.on('return', state.vms)].map(({ label, reason, run }) => (
        <MenuItem key={label} disabledReason={reason} onSelect={run}>
          {label}
        </MenuItem>
      ))}
      <MenuItem disabledReason={actions.denied} onSelect={() => setEditing(true)}>
        Edit…
      </MenuItem>
      <MenuItem danger disabledReason={actions.denied ?? whyKept} onSelect={() => void askToRemove()}>
        Delete…
      </MenuItem>
    </Menu>
  )
  return (
    <div className="flex h-full flex-col">
      <PageHeader
        title={name}
        meta={<StateBadge {...WAVE_STATUS[state.status]} />}
        description={summaryOf(wave)}
        actions={
          <>
            {buttons}
            {menu}
          </>
        }
      />
      <div className="flex flex-col gap-3 overflow-y-auto px-5 pb-5">
        <Card padded={false}>
          <WaveTable wave={wave} actions={actions} />
        </Card>
        <p className="text-ink-2">
          VMs keep running in VMware during the copy and the test. Only the cutover shuts them down.
        </p>
        <TextLink className="self-start" href={paths.help('waves')}>
          About waves
        </TextLink>
      </div>
      {actions.dialog}
      {isEditing && <EditWave wave={wave} onClose={() => setEditing(false)} />}
    </div>
  )
}

export function WavePage() {
  const { id } = useParams({ strict: false })
  const query = useQuery(waveQueries.one(id ?? ''))
  const sources = { label: 'Import from VMware', href: paths.vmware() }
  usePage(query.data?.name ?? 'Wave', [sources, ...(query.data ? [{ label: 'Waves', href: wavesOf(query.data) }] : [])])
  return (
    <QueryState query={query} what="the wave" page back={sources}>
      {wave => <WaveView wave={wave} />}
    </QueryState>
  )
}
