import { ALL_PROJECTS, ONLY_DEFAULT } from '../../../../mgmt/src/model/projects/tag-projects.rules.ts'
import type { TagProjects } from '../../../../mgmt/src/model/projects/tag-projects.schema.ts'
import { useProjects } from '../../api/access-queries.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { nameIn } from '../../util/name-in.ts'
import { ProjectsPicker } from '../projects/ProjectsPicker.tsx'

const SCOPES = [
  { value: 'only', label: 'Selected projects' },
  { value: 'all-except', label: 'All projects, including later ones' },
] as const

type Props = {
  selection: { tags: readonly string[]; tagProjects?: TagProjects | undefined }
  onChange: (part: { tagProjects: TagProjects }) => void
}

/** The projects in which tags select VMs. It is left out while there is no tag, or only one project. */
export function TagProjectsField({ selection: { tags, tagProjects = ALL_PROJECTS }, onChange }: Props) {
  const projects = useProjects()
  if (tags.length === 0 || projects.length < 2) return null
  return (
    <div className="col-span-full grid items-start gap-3 sm:grid-cols-2">
      <Field label="Match the tags in" hint="Members of a project choose the tags of their VMs.">
        <Select
          options={SCOPES}
          value={tagProjects.scope}
          onChange={scope => onChange({ tagProjects: scope === 'only' ? ONLY_DEFAULT : ALL_PROJECTS })}
        />
      </Field>
      <ProjectsPicker
        label={tagProjects.scope === 'only' ? 'Projects' : 'Except'}
        value={tagProjects.projectIds}
        onChange={projectIds => onChange({ tagProjects: { ...tagProjects, projectIds: [...projectIds] } })}
      />
    </div>
  )
}

/** Names the projects of a selection by tag, after its tags; nothing while there is only one project. */
export function useTagProjectsText(): (selection: Props['selection']) => string {
  const projects = useProjects()
  return ({ tags, tagProjects: { scope, projectIds } = ALL_PROJECTS }) => {
    if (tags.length === 0 || projects.length < 2) return ''
    const names = projectIds.map(id => nameIn(projects, id)).join(', ')
    return scope === 'only' ? ` in ${names}` : ` in all projects${names && ` except ${names}`}`
  }
}
