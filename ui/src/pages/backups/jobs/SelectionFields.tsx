import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type Selection, selectVms } from '../../../../../mgmt/src/backups/jobs/selection.rules.ts'
import { type InProject, projectIdOf } from '../../../../../mgmt/src/core/api/project-id.ts'
import { folderPath } from '../../../../../mgmt/src/model/folders/folder.rules.ts'
import { useProjects } from '../../../api/access-queries.ts'
import { queries } from '../../../api/queries.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { NOT_LOADED } from '../../../util/name-in.ts'
import { plural } from '../../../util/units.ts'
import { VmPicker } from '../../cluster/placement/VmPicker.tsx'
import { TagInput } from '../../vms/TagInput.tsx'
import { TagProjectsField } from '../../vms/TagProjectsField.tsx'

type Props = {
  value: Selection
  /** Hosts that alone reach one of the job's targets. */
  onlyHostIds: readonly string[]
  /** For schedules: leaves out the choice of all VMs, and templates. */
  onlySome?: boolean
  onChange: (part: Partial<Selection>) => void
}

const MAX_NAMED = 8
const SCOPES = [
  { value: 'all', label: 'All VMs', description: 'Including those created later.' },
  { value: 'some', label: 'Selected VMs', description: 'By name, tag or folder.' },
] as const

export function SelectionFields({ value, onlyHostIds, onlySome, onChange }: Props) {
  const { data: folders = [], isSuccess: hasFolders } = useQuery(queries.allFolders())
  const [showsAll, setShowsAll] = useState(false)
  const selected = selectVms(value, useQuery(queries.allVms()).data ?? [], folders).filter(
    vm => !(onlySome && vm.config.template),
  )
  const cutOff = selected.filter(({ state }) => onlyHostIds.some(id => id !== state.hostId))
  const projects = useProjects()
  const projectOf = (item: InProject) => projects.find(({ id }) => id === projectIdOf(item))?.name
  const inProject = (name: string, item: InProject) => (projects.length < 2 ? name : `${name} (${projectOf(item)})`)
  const names = selected
    .slice(0, showsAll ? undefined : MAX_NAMED)
    .map(vm => inProject(vm.name, vm))
    .join(', ')
  const labelOf = (id: string) => {
    const folder = folders.find(each => each.id === id)
    if (folder) return inProject(folderPath(folders, id), folder)
    return hasFolders ? 'A deleted folder' : NOT_LOADED
  }
  const folderIds = [...new Set([...folders.map(({ id }) => id), ...value.folderIds])]
  const toggle = (id: string, isOn: boolean) =>
    onChange({ folderIds: isOn ? [...value.folderIds, id] : value.folderIds.filter(each => each !== id) })
  return (
    <>
      {!onlySome && (
        <RadioCards
          label="Back up"
          cards={SCOPES}
          value={value.allVms ? 'all' : 'some'}
          onChange={scope => onChange({ allVms: scope === 'all' })}
        />
      )}
      {!value.allVms && (
        <div className="grid gap-3 sm:grid-cols-2">
          <VmPicker withTemplates value={value.vmIds} onChange={ids => onChange({ vmIds: [...ids] })} />
          <Field label="Tags" hint="VMs with any of these tags, including those tagged later.">
            <TagInput value={value.tags} onChange={tags => onChange({ tags: [...tags] })} />
          </Field>
          <TagProjectsField selection={value} onChange={onChange} />
          {folderIds.length > 0 && (
            <fieldset className="flex max-h-40 flex-wrap gap-x-4 gap-y-1.5 overflow-y-auto sm:col-span-2">
              <legend className="mb-1.5 text-sm font-medium">Folders</legend>
              {folderIds.map(id => (
                <Checkbox
                  key={id}
                  label={labelOf(id)}
                  checked={value.folderIds.includes(id)}
                  onChange={isOn => toggle(id, isOn)}
                />
              ))}
            </fieldset>
          )}
        </div>
      )}
      <VmPicker
        withTemplates={!onlySome}
        label="Exclude"
        value={value.excludedVmIds}
        onChange={ids => onChange({ excludedVmIds: [...ids] })}
      />
      <p className="text-xs wrap-anywhere text-ink-2">
        {selected.length === 0 ? 'No VM matches yet.' : `Currently ${plural(selected.length, 'VM')}: ${names}`}
        {selected.length > MAX_NAMED && !showsAll && (
          <>
            {`, …${projects.length < 2 ? '' : ` in ${[...new Set(selected.map(projectOf))].join(', ')}`}`}{' '}
            <button type="button" className="underline" onClick={() => setShowsAll(true)}>
              Show all
            </button>
          </>
        )}
      </p>
      {cutOff.length > 0 && (
        <Notice tone="warn" title={`${plural(cutOff.length, 'VM')} cannot reach the target`}>
          It is in a local pool of another host. Use an S3, NFS or SMB target.
        </Notice>
      )}
    </>
  )
}
