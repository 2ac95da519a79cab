import { useQuery } from '@tanstack/react-query'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { folderPath } from '../../../../mgmt/src/model/folders/folder.rules.ts'
import type { GrantScope } from '../../api/access-queries.ts'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'

type Props = { value: GrantScope | null; onChange: (scope: GrantScope) => void }

/** Chooses the installation, a project, a folder or a VM. */
export function ScopeField({ value, onChange }: Props) {
  const projects = useProjects()
  const folders = useQuery(queries.allFolders()).data ?? []
  const vms = useQuery(queries.allVms()).data ?? []
  const names = new Map(projects.map(({ id, name }) => [id, name]))
  const item = (scope: GrantScope, label: string, description: string) => ({
    value: JSON.stringify(scope),
    label,
    description,
  })
  const items = [
    item({}, 'Installation', 'All projects, and the hosts'),
    ...projects.map(({ id, name }) => item({ projectId: id }, name, 'Project')),
    ...folders.map(folder =>
      item({ folderId: folder.id }, folderPath(folders, folder.id), `Folder in ${names.get(projectIdOf(folder))}`),
    ),
    ...vms.map(vm => item({ vmId: vm.id }, vm.name, `VM in ${names.get(projectIdOf(vm))}`)),
  ]
  return (
    <Field label="Scope">
      <Combobox
        items={items}
        value={value && JSON.stringify(value)}
        onChange={next => next && onChange(JSON.parse(next))}
      />
    </Field>
  )
}
