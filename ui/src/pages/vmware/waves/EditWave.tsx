import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { type WaveDraft, WaveFields, whyIncomplete } from './WaveFields.tsx'
import { WAVE_KEYS } from './wave-queries.ts'

type Props = { wave: ImportWave; onClose: () => void }

function draftOf({ name, config, state }: ImportWave): WaveDraft {
  const { vmwareSourceId: _source, renames: _renames, diskBuses: _buses, ...settings } = config
  return { ...settings, name, vms: state.vms.map(({ ref }) => ref) }
}

export function EditWave({ wave, onClose }: Props) {
  const form = useForm({
    resource: wave,
    read: byId('/import-waves/{id}'),
    toDraft: draftOf,
    save: (body, { current, ifMatch }) =>
      api('PATCH', '/import-waves/{id}', { params: { id: current.id }, body, ifMatch }),
    refresh: WAVE_KEYS,
    onSuccess: onClose,
  })
  const { draft, change } = form
  const nameIssue = nameProblem(draft.name)
  return (
    <FormDialog
      title={`Edit ${wave.name}`}
      action="Save"
      size="lg"
      reason={nameIssue ?? whyIncomplete(draft)}
      submit={form}
      onClose={onClose}
    >
      <WaveFields
        sourceId={wave.config.vmwareSourceId}
        wave={wave}
        value={draft}
        nameIssue={nameIssue}
        onChange={change}
      />
    </FormDialog>
  )
}

export const renameOf = ({ config }: ImportWave, { ref, name }: WaveVm) =>
  config.renames.find(({ vm }) => vm === ref || vm.toLowerCase() === name.toLowerCase())

export function RenameVm({ wave, vm, onClose }: Props & { vm: WaveVm }) {
  const form = useForm({
    resource: wave,
    read: byId('/import-waves/{id}'),
    toDraft: wave => ({ name: renameOf(wave, vm)?.name ?? '' }),
    save({ name }, { current, ifMatch }) {
      const before = renameOf(current, vm)
      const others = current.config.renames.filter(each => each !== before)
      const body = { renames: name ? [...others, { vm: vm.ref, name }] : others }
      return api('PATCH', '/import-waves/{id}', { params: { id: wave.id }, body, ifMatch })
    },
    refresh: WAVE_KEYS,
    onSuccess: onClose,
  })
  const { name } = form.draft
  const nameIssue = name ? nameProblem(name) : undefined
  return (
    <FormDialog title={`Rename ${vm.name}`} action="Save" reason={nameIssue} submit={form} onClose={onClose}>
      <Field label="Name after the cutover" hint="Empty for the name that the assessment shows." error={nameIssue}>
        <Input value={name} onChange={event => form.change({ name: event.target.value.trim() })} />
      </Field>
    </FormDialog>
  )
}
