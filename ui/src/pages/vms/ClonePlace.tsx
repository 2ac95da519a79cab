import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { read } from '../../api/query.ts'
import { FRESH } from '../../plan/check.ts'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'
import { folderChoices } from './folders/FolderDialogs.tsx'
import { useFolders } from './folders/useFolders.ts'
import { TagInput } from './TagInput.tsx'

/** What the user has changed. The service takes the rest from the source VM. */
export type Place = { tags?: string[]; folderId?: string | null }

const LABELS: Record<string, string> = {
  schedules: 'Schedules',
  'backup-jobs': 'Backup jobs',
  'security-groups': 'Security groups',
  routers: 'Load balancers of',
}

/** The tags and the folder of clones, and what selects the clones by them. */
export function ClonePlace({ vm, place, onChange }: { vm: Vm; place: Place; onChange: (place: Place) => void }) {
  const { tags = vm.config.tags, folderId = vm.config.folderId } = place
  const folders = useFolders().filter(folder => projectIdOf(folder) === projectIdOf(vm))
  const query = { tag: tags, folderId: folderId ?? undefined }
  const preview = useQuery({
    ...read(['clone-preview', vm.id, query], '/vms/{id}/clone-preview', { params: { id: vm.id }, query }),
    ...FRESH,
    placeholderData: keepPreviousData,
  })
  const joins = [...Map.groupBy(preview.data?.joins ?? [], ({ kind }) => kind)]
  return (
    <>
      <div className="flex gap-4 *:min-w-0 *:flex-1 max-sm:flex-col">
        <Field label="Tags">
          <TagInput value={tags} onChange={changed => onChange({ ...place, tags: [...changed] })} />
        </Field>
        {folders.length > 0 && (
          <Field label="Folder">
            <Select
              options={folderChoices(folders)}
              value={folderId ?? ''}
              onChange={id => onChange({ ...place, folderId: id || null })}
            />
          </Field>
        )}
      </div>
      {preview.isError && <Notice tone="warn">The schedules, jobs and groups of the clones could not be read.</Notice>}
      {joins.length > 0 && (
        <Notice tone="info" title="Each clone joins">
          {joins.map(([kind, refs]) => (
            <p key={kind} className="wrap-anywhere">
              {LABELS[kind] ?? kind}: {refs.map(({ name }) => name).join(', ')}
            </p>
          ))}
        </Notice>
      )}
    </>
  )
}
