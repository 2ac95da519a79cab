import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { api } from '../../../api/client.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useNavigateTo } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { paths } from '../../../util/paths.ts'
import { freeName, takenNames } from '../../names.ts'
import { type WaveDraft, WaveFields, whyIncomplete } from './WaveFields.tsx'
import { WAVE_KEYS, waveQueries } from './wave-queries.ts'

type Props = { sourceId: string; vmIds: readonly string[]; onClose: () => void }

const DEFAULTS = { method: 'cold', window: null, bandwidthMiBps: null, concurrency: 4 } as const

export function CreateWave({ sourceId, vmIds, onClose }: Props) {
  const navigate = useNavigateTo()
  const names = takenNames(useQuery(waveQueries.list()).data)
  const hosts = (useComputeHosts() ?? []).filter(({ state }) => state.status === 'online')
  const [hostId = hosts[0]?.id, setHostId] = useState<string>()
  const [changes, setChanges] = useState<Partial<WaveDraft>>({})
  const draft: WaveDraft = { ...DEFAULTS, name: freeName(`wave-${names.size + 1}`, names), vms: [...vmIds], ...changes }
  const create = useAction({
    title: 'Create wave',
    quiet: true,
    run: () => api('POST', '/import-waves', { query: { hostId }, body: { ...draft, vmwareSourceId: sourceId } }),
    refresh: WAVE_KEYS,
    onSuccess: ({ id }) => navigate(paths.wave(id)),
  })
  const nameIssue = nameProblem(draft.name)
  return (
    <FormDialog
      title="Create wave"
      description="Nothing is copied or shut down until you request it."
      action="Create"
      size="lg"
      reason={nameIssue ?? whyIncomplete(draft)}
      submit={create}
      onClose={onClose}
    >
      <WaveFields
        sourceId={sourceId}
        value={draft}
        nameIssue={nameIssue}
        onChange={part => setChanges({ ...changes, ...part })}
      />
      {hosts.length > 1 && (
        <Field label="Host" hint="It copies the disks, and the VMs start on it.">
          <Select
            options={hosts.map(({ id, name }) => ({ value: id, label: name }))}
            value={hostId ?? ''}
            onChange={setHostId}
          />
        </Field>
      )}
    </FormDialog>
  )
}
