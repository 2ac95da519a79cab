import { useState } from 'react'
import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { nameProblem } from '../../names.ts'
import { type WaveDraft, WaveFields, whyIncomplete } from './WaveFields.tsx'
import { WAVE_KEYS } from './wave-queries.ts'

type Props = { wave: ImportWave; onClose: () => void }

function useSave({ wave, onClose }: Props, body: WaveDraft | Pick<ImportWave['config'], 'renames'>) {
  const edit = useGuardedEdit('import-waves', wave)
  return useAction({
    title: `Edit ${wave.name}`,
    quiet: true,
    run: () => edit(body, ifMatch => api('PATCH', '/import-waves/{id}', { params: { id: wave.id }, body, ifMatch })),
    refresh: WAVE_KEYS,
    onSuccess: onClose,
  })
}

export function EditWave({ wave, onClose }: Props) {
  const { vmwareSourceId, renames: _, ...settings } = wave.config
  const [draft, setDraft] = useState<WaveDraft>({
    ...settings,
    name: wave.name,
    vms: wave.state.vms.map(({ ref }) => ref),
  })
  const save = useSave({ wave, onClose }, draft)
  const nameIssue = nameProblem(draft.name, new Set(), 'wave')
  return (
    <FormDialog
      title={`Edit ${wave.name}`}
      action="Save"
      size="lg"
      reason={nameIssue ?? whyIncomplete(draft)}
      submit={save}
      onClose={onClose}
    >
      <WaveFields
        sourceId={vmwareSourceId}
        wave={wave}
        value={draft}
        nameIssue={nameIssue}
        onChange={part => setDraft({ ...draft, ...part })}
      />
    </FormDialog>
  )
}

export const renameOf = ({ config }: ImportWave, { ref, name }: WaveVm) =>
  config.renames.find(({ vm }) => vm === ref || vm.toLowerCase() === name.toLowerCase())

export function RenameVm({ wave, vm, onClose }: Props & { vm: WaveVm }) {
  const before = renameOf(wave, vm)
  const [name, setName] = useState(before?.name ?? '')
  const others = wave.config.renames.filter(each => each !== before)
  const save = useSave({ wave, onClose }, { renames: name ? [...others, { vm: vm.ref, name }] : others })
  const nameIssue = name ? nameProblem(name, new Set(), 'virtual machine') : undefined
  return (
    <FormDialog title={`Rename ${vm.name}`} action="Save" reason={nameIssue} submit={save} onClose={onClose}>
      <Field label="Name after the cutover" hint="Empty for the name that the assessment shows." error={nameIssue}>
        <Input value={name} onChange={event => setName(event.target.value.trim())} />
      </Field>
    </FormDialog>
  )
}
